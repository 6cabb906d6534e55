<?php
// A Laravel application with the Redis settings of a new project: queues in database 0, the cache in 1.
require __DIR__ . '/common.php';
require 'Illuminate/autoload.php';
$app = new Illuminate\Foundation\Application(getcwd());
$server = ['host' => HOST, 'port' => PORT];
$app->instance('config', new Illuminate\Config\Repository([
    'database' => ['redis' => ['client' => 'phpredis', 'options' => ['cluster' => 'redis', 'prefix' => 'laravel_database_'],
        'default' => $server + ['database' => '0'], 'cache' => $server + ['database' => '1']]],
    'cache' => ['default' => 'redis', 'prefix' => 'laravel_cache',
        'stores' => ['redis' => ['driver' => 'redis', 'connection' => 'cache', 'lock_connection' => 'default']]],
    'queue' => ['default' => 'redis', 'connections' => ['redis' => ['driver' => 'redis', 'connection' => 'default',
        'queue' => 'default', 'retry_after' => 90, 'block_for' => null]]],
]));
$app->instance(Illuminate\Contracts\Debug\ExceptionHandler::class, new class implements Illuminate\Contracts\Debug\ExceptionHandler {
    function report(Throwable $e) { echo 'reported: ', $e->getMessage(), "\n"; }
    function shouldReport(Throwable $e) { return true; }
    function render($request, Throwable $e) {}
    function renderForConsole($output, Throwable $e) {}
});
foreach (['Redis\Redis', 'Cache\Cache', 'Bus\Bus', 'Queue\Queue'] as $part) $app->register("Illuminate\\{$part}ServiceProvider");
$app->boot();
