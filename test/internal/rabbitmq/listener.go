// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package rabbitmq

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
	"ferrite/internal/host/launch/launchtest"
)

// Topic is Ironic's default topic.
const Topic = "ironic_versioned_notifications"

//go:embed listener.py
var script string

// Settings writes an ironic.conf that sends to a broker. The further lines begin in the section [oslo_messaging_rabbit].
func Settings(t *testing.T, url, lines string) (file string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), "ironic.conf")
	text := "[oslo_messaging_notifications]\ndriver = messagingv2\ntransport_url = " + url + "\n[oslo_messaging_rabbit]\n" + lines + "\n"
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	return file
}

// Listener is a program that gets notifications through oslo.messaging.
type Listener struct {
	*launch.Process
	t *testing.T
}

// Listen returns once the listener has declared its queues by the settings of a file.
func Listen(t *testing.T, file string, topics ...string) *Listener {
	t.Helper()
	l := &Listener{t: t}
	cmd := exec.Command("/usr/bin/python3", append([]string{"-W", "ignore", "-c", script, file}, topics...)...)
	cmd.Env = []string{"HOME=" + t.TempDir()}
	l.Process = launchtest.Start(t, "listener", cmd, shownBytes)

	await(t, l.Process, "listening")
	require.NotContains(t, l.String(), "PRECONDITION_FAILED", "the listener's declarations must be accepted")
	return l
}

// Await waits for events, given by their types or IDs.
func (l *Listener) Await(events ...string) {
	l.t.Helper()
	for _, event := range events {
		await(l.t, l.Process, event)
	}
}

var heardID = regexp.MustCompile(`heard (\S{36}) baremetal\.`)

// Heard returns the IDs of the versioned notifications so far, including repeats.
func (l *Listener) Heard() (ids []string) {
	for _, match := range heardID.FindAllStringSubmatch(l.String(), -1) {
		ids = append(ids, match[1])
	}
	return ids
}

// AwaitAll requires that all of these messages arrive, and that their first arrivals are in this order.
func (l *Listener) AwaitAll(ids []string) {
	l.t.Helper()
	require.NotEmpty(l.t, ids)
	for part := range slices.Chunk(ids, 500) { // each has its own deadline
		l.Await(part[len(part)-1])
	}

	due := map[string]bool{}
	for _, id := range ids {
		due[id] = true
	}

	next := 0
	for _, id := range l.Heard() {
		if due[id] {
			require.Equal(l.t, ids[next], id, "message %d of %d is lost or late", next+1, len(ids))
			delete(due, id)
			next++
		}
	}
	require.Empty(l.t, due)
}

// Recorded returns the IDs of Ironic's notifications of level info in a conductor's outbox. The token may be empty.
func Recorded(t *testing.T, client *http.Client, api, token string) (ids []string) {
	t.Helper()
	for from := "oldest"; from != ""; {
		url := api + "/v1/x/notifications?subject=*.info.baremetal.%3E&from=" + from
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
		require.NoError(t, err)
		request.Header.Set("X-Auth-Token", token)

		answer, err := client.Do(request)
		require.NoError(t, err)
		require.Equal(t, http.StatusOK, answer.StatusCode)
		for lines := json.NewDecoder(answer.Body); lines.More(); {
			var line struct{ ID string }
			require.NoError(t, lines.Decode(&line))
			ids = append(ids, line.ID)
		}

		require.NoError(t, answer.Body.Close())
		from = answer.Header.Get("Ferrite-Next")
	}
	return ids
}

// await waits until a process has printed a text.
func await(t *testing.T, p *launch.Process, text string) {
	t.Helper()
	require.NoError(t, launch.Await(t.Context(), Patience, func() error {
		if !strings.Contains(p.String(), text) {
			return fmt.Errorf("%q was not printed", text)
		}
		return nil
	}, p))
}
