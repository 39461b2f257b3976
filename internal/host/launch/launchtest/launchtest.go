// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package launchtest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
)

// Start runs a command until the test ends. If the test fails, it shows the end of the command's output, up to so many bytes.
func Start(t testing.TB, name string, cmd *exec.Cmd, shown int) *launch.Process {
	t.Helper()
	p, err := launch.Start(cmd, "")
	require.NoError(t, err, name)
	t.Cleanup(func() {
		p.Kill()
		if t.Failed() {
			text := p.String()
			t.Logf("%s:\n%s", name, text[max(0, len(text)-shown):])
		}
	})
	return p
}

// Get returns nil if a URL answers with 200. It decodes the answer, unless into is nil.
func Get(client *http.Client, url string, into any) error {
	r, err := client.Get(url)
	if err != nil {
		return err
	}
	defer r.Body.Close()
	if r.StatusCode != http.StatusOK {
		return fmt.Errorf("%s answers %s", url, r.Status)
	}
	if into == nil {
		return nil
	}
	return json.NewDecoder(r.Body).Decode(into)
}

// Whole returns nil if a conductor is ready, has a quorum, and knows so many living members with a vote in the log. Of a pair, only one votes.
func Whole(client *http.Client, api string, size int) error {
	if err := Get(client, api+"/readyz", nil); err != nil {
		return err
	}
	var cluster struct {
		Quorum  bool
		Members []struct{ Name, State, Role string }
	}
	if err := Get(client, api+"/v1/x/cluster", &cluster); err != nil {
		return err
	}
	voters, pair := 0, size == 2 && len(cluster.Members) == 2
	for _, m := range cluster.Members {
		votes, second := m.Role == "leader" || m.Role == "voter", pair && m.Role == "non-voter"
		if m.State == "alive" && (votes || second) {
			voters++
		}
	}
	if voters != size || !cluster.Quorum {
		return fmt.Errorf("%s sees %+v, wanted a quorum and %d living voters", api, cluster, size)
	}
	return nil
}
