//go:build linux

package main

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"text/template"
)

// configs are the configuration files of the programs and the objects of a new cluster, as templates over a plan.
//
//go:embed config
var configs embed.FS

// view is what the templates see of a node.
type view struct {
	Name, Dir, Cgroup, Node, Pods, CNI string
	// VM is true for the node in the virtual machine, which reaches everything through Gateway.
	VM      bool
	Gateway string
}

// configure writes every template into the cluster's folder, under its own name.
func configure(p plan) error {
	cni, err := findCNI()
	if err != nil {
		return err
	}
	return view{Name: p.Name, Dir: p.Dir, Cgroup: p.Cgroup, Node: p.node(), Pods: p.pods(), CNI: cni}.write(configs, "config/*", p.Dir)
}

// write fills in the templates that match pattern, and writes them into a folder.
func (v view) write(templates fs.FS, pattern, folder string) error {
	all, err := template.ParseFS(templates, pattern)
	if err != nil {
		return fmt.Errorf("reading the configuration: %w", err)
	}
	for _, t := range all.Templates() {
		to := filepath.Join(folder, t.Name())
		if strings.HasSuffix(to, ".conflist") {
			to = filepath.Join(folder, "cni", t.Name()) // containerd reads every file of the folder
		}
		var text bytes.Buffer
		if err := t.Execute(&text, v); err != nil {
			return fmt.Errorf("writing %s: %w", to, err)
		}
		if err := errors.Join(os.MkdirAll(filepath.Dir(to), 0o755), os.WriteFile(to, text.Bytes(), 0o644)); err != nil {
			return err
		}
	}
	return nil
}

// pluginFolders are where distributions put the CNI plugins.
var pluginFolders = []string{"/usr/lib/cni", "/usr/libexec/cni", "/opt/cni/bin"}

// findCNI returns the folder with the plugins of the Pod network.
func findCNI() (string, error) {
	for _, dir := range pluginFolders {
		if _, err := os.Stat(filepath.Join(dir, "bridge")); err == nil {
			return dir, nil
		}
	}
	return "", fmt.Errorf("%w: no CNI plugins in %s, apt-get install -y containernetworking-plugins", errUnable, strings.Join(pluginFolders, ", "))
}

// kubeconfig writes NAME.conf without references to other files: it can be copied anywhere.
func (a authority) kubeconfig(p plan, user string) error {
	parts := map[string][]byte{}
	for _, name := range []string{"ca.crt", user + ".crt", user + ".key"} {
		text, err := os.ReadFile(a.path(name))
		if err != nil {
			return err
		}
		parts[name] = text
	}
	text, err := json.MarshalIndent(map[string]any{ // JSON is YAML too, and []byte becomes base64
		"apiVersion": "v1", "kind": "Config", "current-context": p.Name,
		"clusters": []any{map[string]any{"name": p.Name, "cluster": map[string]any{
			"server": p.server(), "certificate-authority-data": parts["ca.crt"]}}},
		"users": []any{map[string]any{"name": user, "user": map[string]any{
			"client-certificate-data": parts[user+".crt"], "client-key-data": parts[user+".key"]}}},
		"contexts": []any{map[string]any{"name": p.Name, "context": map[string]any{"cluster": p.Name, "user": user}}},
	}, "", "  ")
	if err != nil {
		return err
	}
	return os.WriteFile(p.file(user+".conf"), text, 0o600)
}
