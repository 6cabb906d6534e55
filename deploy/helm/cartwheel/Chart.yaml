apiVersion: v2
name: cartwheel
description: Amazon's Dynamo behind a Redis face
type: application
version: 1.7.0
appVersion: "1.7.0"
kubeVersion: ">=1.27.0-0"
keywords: [redis, dynamo, database]
