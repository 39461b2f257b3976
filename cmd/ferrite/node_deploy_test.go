// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/internal/diskimage"
	"ferrite/internal/testkit/slow"
)

// images is a web server with files by path, and what was asked for.
func images(t *testing.T, files map[string]string) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, ok := files[r.URL.Path]
		if !ok {
			http.NotFound(w, r)
			return
		}
		http.ServeContent(w, r, "", time.Time{}, strings.NewReader(text))
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// installing is as much of the API as a deployment needs: n1 gets there in steps, and n2 fails.
type installing struct {
	mu    sync.Mutex // guards below
	looks map[string]int
	asked map[string]string
}

func (i *installing) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	if r.URL.Path == "/v1/x/advice" {
		_, _ = io.WriteString(w, `{"advice": {"n2": {"text": "read the logs", "command": "ferrite node logs NODE"}}}`)
		return
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if path.Base(r.URL.Path) == "deploy" {
		body, _ := io.ReadAll(r.Body)
		i.asked[path.Base(path.Dir(r.URL.Path))] = string(body)
		_, _ = io.WriteString(w, "{}")
		return
	}
	if strings.HasPrefix(r.URL.Path, "/v1/x/") {
		http.NotFound(w, r)
		return
	}

	name := strings.Split(strings.TrimPrefix(r.URL.Path, "/v1/nodes/"), "/")[0]
	n := map[string]any{"uuid": name, "name": name, "deploy_interface": "direct", "provision_state": "available"}
	if i.asked[name] != "" {
		i.looks[name]++
		n["provision_state"], n["deploy_step"] = "deploying", map[string]any{"interface": "deploy", "step": "write_image"}
		if i.looks[name] > 2 {
			n["provision_state"] = map[string]string{"n1": "active", "n2": "deploy failed"}[name]
		}
		if i.looks[name] > 2 && name == "n2" {
			n["last_error"] = "the disk is full"
		}
	}
	_ = json.NewEncoder(w).Encode(n)
}

// TestNodesAreInstalledByOneCommand: the command sets the image, and prints the steps, the outcomes and advice for failed nodes.
func TestNodesAreInstalledByOneCommand(t *testing.T) {
	api := &installing{looks: map[string]int{}, asked: map[string]string{}}
	s := httptest.NewServer(api)
	t.Cleanup(s.Close)
	t.Setenv("FERRITE_API", s.URL)
	image := images(t, map[string]string{"/disk.raw": aDisk}) + "/disk.raw"
	user := filepath.Join(t.TempDir(), "user-data")
	if err := os.WriteFile(user, []byte("#cloud-config\n{}\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	var out, told bytes.Buffer
	root := newRoot()
	root.SetOut(&out)
	root.SetErr(&told)
	root.SetArgs([]string{"node", "deploy", "n[1-2]", "--image", image, "--config-drive", user, "--wait"})
	err := root.ExecuteContext(t.Context())
	if err == nil || !strings.Contains(err.Error(), "failed for 1 of 2 nodes") {
		t.Errorf("the end is %v", err)
	}
	if !strings.Contains(told.String(), "next: read the logs: ferrite node logs n2\n") {
		t.Errorf("the failed deployment has no next command: %s", told.String())
	}
	for _, want := range []string{"active: n1\n", "n2 failed: the disk is full\n"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("wanted %q in %s", want, out.String())
		}
	}
	if !strings.Contains(told.String(), "deploying, writing the image: n[1-2]\n") {
		t.Errorf("no step is told: %s", told.String())
	}
	for _, want := range []string{image, fmt.Sprintf("%x", sha256.Sum256([]byte(aDisk))), `"user_data":"#cloud-config\n{}\n"`} {
		if !strings.Contains(api.asked["n1"], want) {
			t.Errorf("wanted %s in what was asked: %.2000s", want, api.asked["n1"])
		}
	}
}

func TestARefusedDeploymentKeepsTheNodesImage(t *testing.T) {
	slow.Test(t, "simulated machines boot several times")
	api := inspectedRack(t)
	succeeds(t, "node deploy n1 --image a --wait")
	succeeds(t, "node maintenance on n2")
	succeeds(t, "node set n3 deploy_interface=fake")

	for name, want := range map[string]string{
		"n1": `it is "active" and was left alone`,
		"n2": "it is in maintenance and was left alone",
		"n3": `its deploy interface is "fake"`,
	} {
		before := readNode(t, api, name).InstanceInfo
		assert.Regexp(t, "(?s)^1\n.*"+want, transcript("node deploy --image b "+name))
		assert.Equal(t, before, readNode(t, api, name).InstanceInfo, name)
	}
}

var aDisk = string(diskimage.Sample([]byte("a disk")))
