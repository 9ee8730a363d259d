# The documentation as a site: `make site`. MkDocs and its theme come from Debian's packages; pages.py makes the pages of the
# repository fit, and takes the menu from docs/README.md.
site_name: Plimsoll
site_url: https://plimsoll.github.io/plimsoll/
site_description: CPU and memory limits for Kubernetes, found and tested under load
docs_dir: ../../docs
site_dir: ../../dist/site
hooks: [pages.py]
extra_css: [images/site.css]
extra: # not repo_url, which makes each reader ask GitHub for the number of stars
  social: [{icon: fontawesome/brands/github, link: "https://github.com/plimsoll/plimsoll", name: Source}]
theme:
  name: material
  logo: images/logo.svg
  favicon: images/logo.svg
  font: false # those of the reader's system: nothing is loaded from elsewhere
  features: [navigation.sections, navigation.top, toc.integrate, content.code.copy] # no column on the right: outputs are wide
  palette:
    - {media: "(prefers-color-scheme: light)", scheme: default, primary: blue grey, toggle: {icon: material/weather-night, name: Dark}}
    - {media: "(prefers-color-scheme: dark)", scheme: slate, primary: blue grey, toggle: {icon: material/weather-sunny, name: Light}}
markdown_extensions:
  - admonition
  - tables
  - pymdownx.superfences
  - pymdownx.highlight
  - toc: {permalink: true}
