package io.cartwheel.conformance.kubernetes;

import io.cartwheel.conformance.packaging.Job;
import java.io.IOException;

/**
 * SeaweedFS beside the control plane, as a stand-in for S3. Its keys are the manual's placeholders.
 */
record ObjectStore(Kubernetes kubernetes, Job server) implements AutoCloseable {
  static final String ENDPOINT = "http://10.0.0.254:8333";

  static ObjectStore start(Kubernetes kubernetes) throws IOException {
    return new ObjectStore(
        kubernetes,
        kubernetes.start(
            """
            export AWS_ACCESS_KEY_ID=KEY_ID AWS_SECRET_ACCESS_KEY=SECRET_KEY
            weed -logtostderr server -dir="$(mktemp -dp .)" -ip=10.0.0.254 -master.telemetry=false \\
              -master.electionTimeout=1s -master.volumeSizeLimitMB=64 -volume.max=32 \\
              -filer.localSocket=filer.sock -s3 -s3.localSocket=s3.sock -s3.port.iceberg=0
            """));
  }

  void createBucket(String name) {
    String request =
        """
        curl -fsS -m 5 -X PUT --aws-sigv4 aws:amz:us-east-1:s3 -u KEY_ID:SECRET_KEY \\
          -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' %s/%s
        """
            .formatted(ENDPOINT, name);
    kubernetes.await("the bucket is created", () -> kubernetes.read(request).isEmpty());
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
