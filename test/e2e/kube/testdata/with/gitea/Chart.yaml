apiVersion: v2
name: gitea
version: 1.0.0
