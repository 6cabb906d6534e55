<?php

// Predis and phpredis, as docs/reference/without-a-gateway.md sets them up. Arguments: LIBRARY MODE PORT...
// Each line of the input is `read KEY` or `count KEY`, and is answered with a number or an error.

declare(strict_types=1);

error_reporting(E_ERROR);
require 'Predis/autoload.php';

[, $library, $mode] = $argv;
$nodes = array_map(fn (string $port): string => "127.0.0.1:$port", array_slice($argv, 3));

$connect = function () use ($library, $mode, $nodes): object {
    if ($library === 'Predis') {
        return new Predis\Client("tcp://$nodes[0]");
    }
    if ($mode === 'cluster') {
        return new RedisCluster(null, $nodes, 3, 3);
    }
    [$host, $port] = explode(':', $nodes[0]);
    $client = new Redis();
    $client->connect($host, (int) $port);
    return $client;
};

$increment = function (object $client, string $key): mixed {
    $client->multi();
    $client->incr($key);
    $client->expire($key, 3600);
    return $client->exec()[0] ?: throw new RuntimeException('EXEC has failed');
};

$client = null;
while ($line = fgets(STDIN)) {
    [$action, $key] = explode(' ', trim($line));
    try {
        $client ??= $connect();
        $value = $client->get($key);
        echo $action === 'count' ? $increment($client, $key) : (int) $value, "\n";
    } catch (Exception $error) {
        echo get_class($error), ': ', strtok($error->getMessage(), "\n"), "\n";
        $client = null;
    }
}
