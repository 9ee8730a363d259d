<?php

declare(strict_types=1);

namespace Stock;

use React\EventLoop\Loop;
use React\EventLoop\TimerInterface;

/** Tells the warehouse which page a customer has seen. It waits 10 ms in place of that call. */
final class ViewReport
{
    private TimerInterface $deadline;
    /** This is the warehouse's answer, which has 12,000 bytes. */
    public string $answer = '';

    public function __construct(private readonly string $page)
    {
    }

    /**
     * Sends the report in the background. The report and the timer of its deadline refer to each other even after the
     * timer is cancelled, so they stay until PHP next collects cycles.
     */
    public function send(): void
    {
        $this->deadline = Loop::addTimer(3.0, $this->complain(...));
        Loop::addTimer(0.01, $this->finish(...));
    }

    private function finish(): void
    {
        Loop::cancelTimer($this->deadline);
        $this->answer = str_repeat('in stock; ', 1200);
    }

    private function complain(): void
    {
        fwrite(STDERR, "The warehouse has not answered the report of $this->page.\n");
    }
}
