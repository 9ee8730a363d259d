// Package engine tests images and Compose files on a real Docker engine, which engine.sh starts and removes. Plimsoll runs as a user
// without rights, who reaches only the engine's socket.
package engine
