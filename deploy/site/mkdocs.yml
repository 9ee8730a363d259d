# The documentation as a site: `make site`. MkDocs and its theme come from Debian's packages; pages.py makes the pages of the
# repository fit.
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
nav:
  - Overview: README.md
  - Start:
      - Without a cluster: start.md
      - On kind: start-kind.md
      - Is it safe?: safety.md
      - Install: install.md
      - Upgrade: upgrade.md
  - Your runtime:
      - Java: runtimes/java.md
      - Node.js: runtimes/nodejs.md
      - Python: runtimes/python.md
      - Go: runtimes/go.md
      - PHP: runtimes/php.md
      - Ruby: runtimes/ruby.md
      - .NET: runtimes/dotnet.md
  - Use:
      - In a cluster: kubernetes.md
      - Like production?: production.md
      - Why these values?: values.md
      - Memory that grows: memory.md
      - Jobs and CronJobs: jobs.md
      - How much one Pod can handle: capacity.md
      - Few large Pods or many small ones: envelope.md
      - A whole application: application.md
      - Many workloads: fleet.md
      - The operator: operator.md
      - Gate a rollout: gates.md
      - Rehearse the autoscaler: replay.md
      - See it live: watch.md
      - Workers: workers.md
      - Load alone: load.md
      - Files: files.md
      - Traffic from logs: recorded.md
      - The result in Git: git.md
      - In a pipeline: ci.md
      - Autoscalers and quotas: compat.md
  - Look up:
      - Commands: commands.md
      - Scenario file: scenario-file.md
      - Troubleshooting: troubleshooting.md
      - Glossary: glossary.md
  - How it works:
      - The search: internals/tuner.md
      - The search of an application: internals/application.md
      - Real services: internals/oracle.md
      - Their capacity: internals/capacity.md
      - Their envelope: internals/envelope.md
      - The replay: internals/replay.md
      - Edits in Git: internals/git.md
      - A full node: internals/full-node.md
      - A run in a cluster: internals/cluster.md
      - The nodes that were tried: internals/nodes.md
      - The load: internals/load.md
      - The rules of compat: internals/compat.md
      - The operator: internals/operator.md
      - Restoring: internals/reliability.md
      - Releasing: internals/release.md
      - Decisions: adr/README.md
