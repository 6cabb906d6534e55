<?php
// Laravel's queue and worker: retries and delays.
require __DIR__ . '/laravel.inc.php';

class Square implements Illuminate\Contracts\Queue\ShouldQueue {
    use Illuminate\Queue\InteractsWithQueue;
    static $results = [];
    function __construct(public int $n) {}
    function handle() {
        if ($this->n % 10 == 0 && $this->attempts() == 1) throw new Exception('first attempt');
        self::$results[$this->n] = $this->n ** 2;
    }
}

step('jobs', function () use ($app) {
    $queue = $app['queue']->connection();
    foreach (range(0, 49) as $n) $n % 7 ? $queue->push(new Square($n)) : $queue->later(1, new Square($n));
    $size = $queue->size();
    if ($size !== 50) echo 'last error: ', $app['redis']->connection()->client()->getLastError(), "\n";
    same('size after 50 pushes, none of which threw', $size, 50);
    $options = new Illuminate\Queue\WorkerOptions(backoff: 1, sleep: 0.1, maxTries: 3);
    for ($end = time() + 60; count(Square::$results) < 50 && time() < $end;) {
        $app['queue.worker']->runNextJob('redis', $app['config']['queue.connections.redis.queue'], $options);
    }
    ksort(Square::$results);
    same('results', Square::$results, squares());
    same('size at the end', $queue->size(), 0);
});
finish();
