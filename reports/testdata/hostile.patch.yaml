# Plimsoll v0.1.0</script><img src=x onerror=alert(1)>\x1b[31m|`\x0a::error::=1+1\u202e'"\x0d, 5 trials: New requests and limits confirmed, but one limit has no headroom.
spec:
  template:
    spec:
      containers:
        - name: "app</script><img src=x onerror=alert(1)>\e[31m|`\n::error::=1+1‮'\"\r"
          resources:
            requests:
              cpu: 306m
              memory: 99Mi
            limits:
              cpu: 306m
              memory: 99Mi
# a patch would replace all containers of "</script><img src=x onerror=alert(1)>\\x1b[31m|`\\x0a::error::=1+1\\u202e'\"\\x0d": only Deployments, StatefulSets and DaemonSets are merged by the name of a container; use --output helm-values
