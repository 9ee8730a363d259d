<?php
// A page that holds 5 MB while it waits for Redis, and then for 50 ms more, as for a slow query.
declare(strict_types=1);

$held = array_map(fn (int $i): string => str_repeat(chr(65 + $i % 26), 100000), range(1, 50));
$redis = fsockopen('redis', 6379);
stream_set_timeout($redis, 300);
fwrite($redis, "GET crane\r\n");
if (fgets($redis) === false) {
    http_response_code(502);
}
usleep(50000);
echo count($held), "\n";
