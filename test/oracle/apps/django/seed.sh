#!/bin/sh
# The tables, and 100 pages.
set -eu
django() {
  kubectl -n "${NAMESPACE:-apps}" exec deploy/django -- /.cache/oracle/app-django/bin/python -m django "$@"
}
django migrate
django shell --command '
from django.contrib.flatpages.models import FlatPage
for i in range(1, 101):
    text = "<p>The crane lifts <em>cargo</em> from the ship.</p>" * (50 + i)
    fields = {"title": f"Crane {i}", "content": text, "template_name": "page.html"}
    page, _ = FlatPage.objects.get_or_create(url=f"/cranes/{i}/", defaults=fields)
    page.sites.add(1)'
