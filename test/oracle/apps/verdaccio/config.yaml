# The default file, without what calls other registries: uplinks and audit.
storage: ./storage
web: {title: Verdaccio, gravatar: false}
auth:
  htpasswd: {file: ./htpasswd}
packages:
  "**": {access: $all, publish: $authenticated, unpublish: $authenticated}
server: {keepAliveTimeout: 60}
middlewares:
  audit: {enabled: false}
log: {type: stdout, format: pretty, level: http}
