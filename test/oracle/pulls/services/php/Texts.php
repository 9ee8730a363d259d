<?php

declare(strict_types=1);

namespace Stock;

use DOMDocument;
use Twig\Environment;
use Twig\Loader\ArrayLoader;

/** Makes the texts that some releases add to a reply. */
final class Texts
{
    private const NOTICE = '<p>All cups are <mark>safe in the dishwasher</mark>.</p>';

    private ?Environment $twig = null;

    public function __construct(private readonly string $release)
    {
    }

    /** @return array<string, string> */
    public function forList(): array
    {
        return $this->release === 'html-notice' ? ['notice' => $this->notice()] : [];
    }

    /** @return array<string, string> */
    public function forProduct(int $id): array
    {
        return $this->release === 'voucher' ? ['voucher' => $this->voucher($id)] : $this->forList();
    }

    /**
     * Returns the supplier's notice without its markup. The parser knows no tags of HTML5, so it puts an error on a
     * list that nothing clears.
     */
    private function notice(): string
    {
        libxml_use_internal_errors(true);
        $document = new DOMDocument();
        $document->loadHTML(self::NOTICE);
        return $document->textContent;
    }

    /**
     * Returns an offer with a new voucher code. The code is part of the template's source, so Twig compiles one more
     * class each time, and PHP never unloads a class.
     */
    private function voucher(int $id): string
    {
        $this->twig ??= new Environment(new ArrayLoader());
        $code = bin2hex(random_bytes(6));
        $source = "Enter $code to save {{ percent }}% on {{ name|title }}"
            . '{% if other %} or on {{ other|title }}{% endif %}.';
        return $this->twig->createTemplate($source)
            ->render(['percent' => 5, 'name' => "cup $id", 'other' => "saucer $id"]);
    }
}
