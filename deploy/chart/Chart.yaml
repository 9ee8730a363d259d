apiVersion: v2
name: plimsoll
description: The roles and ServiceAccounts that Plimsoll needs in a cluster, and its operator
type: application
version: 0.1.0
home: https://github.com/plimsoll/plimsoll
