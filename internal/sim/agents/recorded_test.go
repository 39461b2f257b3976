// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agents

import (
	"bytes"
	"crypto/tls"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
)

// recordedToken is that of the recordings of a real agent.
const recordedToken = "invented-token-of-43-characters-00000000000"

// TestRecordedExchanges: recorded requests get the same responses as from the real agent. Ids and lists of steps are this agent's own.
func TestRecordedExchanges(t *testing.T) {
	files, err := filepath.Glob("../../../deploy/agent/testdata/recorded/*.json")
	if err != nil || len(files) < 6 {
		t.Fatalf("recordings: %q, %v", files, err)
	}
	compared := 0
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				text, err := os.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				text = bytes.ReplaceAll(text, []byte("H4sI... (base64 of gzip of an ISO 9660 image with label config-2)"), []byte(drive("config-2")))
				var doc struct {
					Exchanges []struct {
						At               float64
						Way, Method, URL string
						Body, Answer     json.RawMessage
						Status           int
					}
				}
				if err := json.Unmarshal(text, &doc); err != nil {
					t.Fatal(err)
				}
				r := newMemoryRig(t, 1, func(c *Config) { c.Speed, c.Version = 1, "11.9.0" }) // a step of a second is busy for as long as it was in the recording
				r.on(0)
				h := http.Client{Transport: &http.Transport{DialContext: r.dial, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
				defer h.CloseIdleConnections()
				ids := map[string]string{} // here, by the recorded one
				for _, x := range doc.Exchanges {
					if x.Way != "conductor->agent" {
						continue
					}
					// Commands that had finished in the recording must finish here too.
					r.until(0, "nothing under way", func(l Ledger) bool {
						return len(l.Commands) == 0 || l.Commands[len(l.Commands)-1].Ended != nil || strings.Contains(string(x.Answer), "RUNNING") || x.Status == http.StatusConflict
					})
					path := x.URL
					for there, here := range ids {
						path = strings.ReplaceAll(path, there, here)
					}
					path = strings.ReplaceAll(path, recordedToken, someToken+r.fleet.MAC(0))
					if !strings.Contains(path, "agent_token") && path == "/v1/commands/" && x.Status == http.StatusOK {
						path += "?agent_token=" + someToken + r.fleet.MAC(0) // that conductor was too old to send it
					}
					req, err := http.NewRequest(x.Method, "https://"+r.Addr()+"/a/0"+path, bytes.NewReader(x.Body))
					if err != nil {
						t.Fatal(err)
					}
					res, err := h.Do(req)
					if err != nil {
						t.Fatalf("%s %s: %v", x.Method, path, err)
					}
					body, err := io.ReadAll(res.Body)
					res.Body.Close()
					if err != nil || res.StatusCode != x.Status {
						t.Fatalf("%s %s: status %d %s, %v; a real agent answers %d", x.Method, path, res.StatusCode, body, err, x.Status)
					}
					compare(t, x.Method+" "+path, body, x.Answer, ids)
					compared++
				}
			})
		})
	}
	if compared < 30 {
		t.Errorf("%d exchanges compared, wanted more", compared)
	}
}

// compare expects equal responses, except for agent-specific values.
func compare(t *testing.T, what string, here, there []byte, ids map[string]string) {
	t.Helper()
	var a, b any
	if err := json.Unmarshal(here, &a); err != nil {
		t.Fatalf("%s: %s: %v", what, here, err)
	}
	if err := json.Unmarshal(there, &b); err != nil {
		t.Fatal(err)
	}
	same(t, what, "", a, b, ids)
}

func same(t *testing.T, what, key string, a, b any, ids map[string]string) {
	t.Helper()
	switch y := b.(type) {
	case map[string]any:
		x, ok := a.(map[string]any)
		if !ok {
			t.Errorf("%s: %s is %v, a real agent has %v", what, key, a, b)
			return
		}
		for k := range y {
			if _, ok := x[k]; !ok {
				t.Errorf("%s: %s has no %s: %v", what, key, k, a)
				continue
			}
			if k != "GenericHardwareManager" && k != "started_at" {
				same(t, what, k, x[k], y[k], ids)
			}
		}
	case []any:
		x, ok := a.([]any)
		if !ok || len(x) != len(y) {
			t.Errorf("%s: %s is %v, a real agent has %v", what, key, a, b)
			return
		}
		for i := range y {
			same(t, what, key, x[i], y[i], ids)
		}
	default:
		if there, ok := b.(string); ok && key == "id" && len(there) == 36 {
			if known := ids[there]; known != "" && known != a {
				t.Errorf("%s: id is %v, wanted %s", what, a, known)
			}
			ids[there], _ = a.(string)
			return
		}
		if a != b && b != "what the step returned" {
			t.Errorf("%s: %s is %v, a real agent has %v", what, key, a, b)
		}
	}
}
