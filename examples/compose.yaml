# A Compose file to try Plimsoll on: the demo service, with more than it needs.
services:
  web:
    image: ${DEMO_IMAGE:?set it to the name that "plimsoll image" prints}
    command: [agent, demo, -host, 0.0.0.0]
    environment: {PORT: "8080"}
    ports: ["8080:8080"]
    deploy:
      resources:
        reservations: {cpus: "1", memory: 512M}
        limits: {cpus: "2", memory: 1G}
