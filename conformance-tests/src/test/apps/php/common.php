<?php
// What the PHP scenarios share.
error_reporting(E_ALL & ~E_DEPRECATED);
define('HOST', getenv('REDIS_HOST'));
define('PORT', (int) getenv('REDIS_PORT'));
$faults = [];

function same($what, $got, $wanted) {
    if ($got !== $wanted) {
        throw new Exception("$what: got " . substr(json_encode($got), 0, 120) . ', wanted ' . substr(json_encode($wanted), 0, 80));
    }
}

function step($name, $body) {
    try {
        $body();
        echo "step ok: $name\n";
    } catch (Throwable $e) {
        $GLOBALS['faults'][] = "$name: " . strtok($e->getMessage(), "\n");
        echo 'step failed: ', end($GLOBALS['faults']), "\n$e\n";
    }
}

function finish() {
    echo $GLOBALS['faults'] ? 'CAUSE: ' . implode(' | ', $GLOBALS['faults']) : 'SCENARIO OK', "\n";
    exit($GLOBALS['faults'] ? 1 : 0);
}

function squares() {
    return array_map(fn ($n) => $n * $n, range(0, 49));
}
