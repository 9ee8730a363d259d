# Publishes the documentation (`make site`) to GitHub Pages, whose source has to be "GitHub Actions" in the settings of the repository.
# This workflow has never run, because the repository is not on GitHub yet.
name: site
on:
  push:
    branches: [main]
    paths: [README.md, docs/**, deploy/site/**, .github/workflows/site.yml]
  workflow_dispatch:
permissions: {}
concurrency: site
jobs:
  site:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: read
      pages: write
      id-token: write # says to Pages which repository publishes
    environment:
      name: github-pages
      url: ${{ steps.deployment.outputs.page_url }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: sudo make site
      - uses: actions/upload-pages-artifact@56afc609e74202658d3ffba0e8f6dda462b719fa # v3.0.1
        with:
          path: dist/site
      - id: deployment
        uses: actions/deploy-pages@d6db90164ac5ed86f2b6aed7e0febac5b3c0c03e # v4.0.5
