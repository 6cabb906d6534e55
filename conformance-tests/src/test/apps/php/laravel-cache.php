<?php
// Laravel's cache: single keys, putMany, tags, locks, the rate limiter.
require __DIR__ . '/laravel.inc.php';
$cache = $app['cache']->store();

step('single keys', function () use ($app, $cache) {
    same('remember', [$cache->remember('page', 60, fn () => 'a'), $cache->remember('page', 60, fn () => 'b')], ['a', 'a']);
    same('add', [$cache->add('page', 'c', 60), $cache->add('new', 'c', 60)], [false, true]);
    $lock = $cache->lock('report', 10);
    same('lock', [$lock->get(), $cache->lock('report', 10)->get(), $lock->release()], [true, false, true]);
    $limiter = new Illuminate\Cache\RateLimiter($cache);
    foreach (range(1, 5) as $n) $limiter->hit('login');
    same('limited', $limiter->tooManyAttempts('login', 5), true);
});
step('tags', function () use ($cache) {
    $cache->tags(['people', 'authors'])->put('ann', 'x', 60);
    same('tagged', $cache->tags(['people', 'authors'])->get('ann'), 'x');
    $cache->tags('authors')->flush();
    same('flushed', $cache->tags(['people', 'authors'])->get('ann'), null);
});
step('the cache has a database of its own', function () use ($app, $cache) {
    $app['redis']->connection()->rpush('queues:default', 'a job');
    $cache->flush();
    same('queued jobs after cache:clear', $app['redis']->connection()->llen('queues:default'), 1);
});
step('putMany', function () use ($cache) {
    $rows = array_combine(array_map(fn ($n) => "p$n", range(0, 49)), array_map(fn ($n) => "v$n", range(0, 49)));
    $said = $cache->putMany($rows, 60);
    same('many, after putMany said ' . json_encode($said), $cache->many(array_keys($rows)), $rows);
});
finish();
