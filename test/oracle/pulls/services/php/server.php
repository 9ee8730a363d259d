<?php

// A stock API in one long-running ReactPHP process. RELEASE chooses what a pull request changed: see ../README.md.

declare(strict_types=1);

namespace Stock;

use Psr\Http\Message\ResponseInterface;
use Psr\Http\Message\ServerRequestInterface;
use React\EventLoop\Loop;
use React\Http\HttpServer;
use React\Http\Message\Response;
use React\Socket\SocketServer;
use Throwable;

require '/usr/share/icinga-php/vendor/vendor/autoload.php';
require '/usr/share/php/Twig/autoload.php';
require __DIR__ . '/Texts.php';
require __DIR__ . '/ViewReport.php';

$release = getenv('RELEASE') ?: 'none';
$texts = new Texts($release);

// The handler returns no promise, because react/http 1.6 keeps each promise until its connection closes.
$server = new HttpServer(static function (ServerRequestInterface $request) use ($release, $texts): ResponseInterface {
    $path = $request->getUri()->getPath();
    if ($path === '/healthz') {
        return Response::plaintext('ok');
    }
    if ($path === '/products') {
        $first = 12 * (int) ($request->getQueryParams()['page'] ?? 0) + 1;
        $ids = range($first, $first + 11);
        $extras = $texts->forList();
    } elseif (preg_match('~^/products/(\d+)$~', $path, $match)) {
        $ids = [(int) $match[1]];
        $extras = $texts->forProduct($ids[0]);
    } else {
        return Response::plaintext('not found')->withStatus(404);
    }
    $products = array_map(static fn (int $id): array => [
        'id' => $id, 'name' => "cup $id", 'cents' => 199 + 7 * $id,
    ], $ids);
    if ($release === 'view-report') {
        (new ViewReport($request->getRequestTarget()))->send();
    }
    return Response::json(['products' => $products, ...$extras]);
});
$server->on('error', static function (Throwable $error): void {
    fwrite(STDERR, "$error\n");
});
$server->listen(new SocketServer((getenv('ADDRESS') ?: '0.0.0.0') . ':' . getenv('PORT')));

// The first process of a container ignores each signal for which it has no handler.
Loop::addSignal(SIGTERM, Loop::stop(...));
Loop::run();
