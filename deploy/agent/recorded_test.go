// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"encoding/json"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

// token is that of the recordings, which were made with a real agent; addresses and ids in them are invented.
const token = "invented-token-of-43-characters-00000000000"

type exchange struct {
	Way    string          `json:"way"`
	Method string          `json:"method"`
	URL    string          `json:"url"`
	Body   json.RawMessage `json:"body"`
	Status int             `json:"status"`
	Answer json.RawMessage `json:"answer"`
}

// recorded are the requests of a conductor to an agent in one recording.
func recorded(t *testing.T, name string) (out []exchange) {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("testdata", "recorded", name))
	if err != nil {
		t.Fatal(err)
	}
	var doc struct{ Exchanges []exchange }
	if err := json.Unmarshal(b, &doc); err != nil {
		t.Fatal(err)
	}
	for _, x := range doc.Exchanges {
		if x.Way == "conductor->agent" {
			out = append(out, x)
		}
	}
	if len(out) == 0 {
		t.Fatalf("%s has no request to an agent", name)
	}
	return out
}

// TestRecordedExchanges: requests match those recorded with the real agent, and each of its responses is parsed.
func TestRecordedExchanges(t *testing.T) {
	for name, want := range map[string]struct {
		asked int
		kinds map[Kind]int // of errors and of outcomes
	}{
		"deploy.json":               {8, map[Kind]int{}},
		"clean.json":                {5, map[Kind]int{}},
		"clean-manual-failing.json": {7, map[Kind]int{}},
		"rescue.json":               {1, map[Kind]int{}},
		"errors.json":               {15, map[Kind]int{Unauthorized: 2, Missing: 1, Refused: 2, Mismatch: 1, Failed: 1, Busy: 1, Invalid: 2, Broken: 1}},
	} {
		t.Run(name, func(t *testing.T) {
			var now exchange
			ag := answering(t, func(r *http.Request) (int, string) {
				if r.URL.Path == "/v1/status" && !strings.HasPrefix(now.URL, "/v1/status") {
					return 200, `{"started_at": 1797630284.7440505, "version": "11.9.0"}`
				}
				u, err := url.Parse(now.URL)
				if err != nil {
					t.Fatal(err)
				}
				if r.Method != now.Method || r.URL.Path != u.Path || r.URL.Path != "/v1/status" && r.URL.Query().Get("agent_token") != token {
					t.Errorf("asked %s %s, recorded was %s %s", r.Method, r.URL, now.Method, now.URL)
				}
				if body, _ := io.ReadAll(r.Body); len(now.Body) > 0 && !sameJSON(t, body, now.Body) {
					t.Errorf("sent %s, recorded was %s", body, now.Body)
				}
				return now.Status, string(now.Answer)
			})
			asked, kinds := 0, map[Kind]int{}
			for _, now = range recorded(t, name) {
				asked++
				err := repeat(t, ag, now)
				for _, k := range []Kind{Invalid, Gone, Busy, Unauthorized, Missing, Refused, Broken, Failed, Mismatch} {
					if Is(err, k) {
						kinds[k]++
					}
				}
			}
			if asked != want.asked || !reflect.DeepEqual(kinds, want.kinds) {
				t.Errorf("asked %d times with %v, wanted %d with %v", asked, kinds, want.asked, want.kinds)
			}
		})
	}
}

// repeat replays a recorded request and compares the parsed result with the recorded response.
func repeat(t *testing.T, ag *Agent, x exchange) error {
	if x.Method == http.MethodPost {
		var body struct {
			Name   string
			Params map[string]any
		}
		if err := json.Unmarshal(x.Body, &body); err != nil {
			t.Fatal(err)
		}
		c, err := ag.Tell(t.Context(), body.Name, body.Params, nil)
		return compare(t, c, err, x.Answer)
	}
	path, query, _ := strings.Cut(x.URL, "?")
	if id := strings.TrimPrefix(path, "/v1/commands/"); id != path && id != "" {
		c, err := ag.Wait(t.Context(), id)
		return compare(t, c, err, x.Answer)
	}
	if path == "/v1/status" {
		said, _, err := ag.status(t.Context(), "status")
		if said.Started.UnixMicro() != 1797630284744051 || said.Version != "11.9.0" {
			t.Errorf("understood %+v of %s", said, x.Answer)
		}
		return err
	}
	said, err := ag.Commands(t.Context())
	if err != nil {
		return err
	}
	var list struct{ Commands []json.RawMessage }
	if err := json.Unmarshal(x.Answer, &list); err != nil || len(list.Commands) != len(said.Commands) {
		t.Fatalf("%s: %d commands of %d understood, %v", query, len(said.Commands), len(list.Commands), err)
	}
	for i, c := range said.Commands {
		_ = compare(t, c, nil, list.Commands[i]) // outcomes of former commands are no errors of this request
	}
	return nil
}

func compare(t *testing.T, c Command, err error, answer []byte) error {
	if err != nil {
		return err
	}
	var w map[string]any
	if err := json.Unmarshal(answer, &w); err != nil {
		t.Fatal(err)
	}
	if c.ID != w["id"] || c.Name != w["command_name"] || string(c.Status) != w["command_status"] || (c.Failure == nil) != (w["command_error"] == nil) {
		t.Errorf("understood %+v of %s", c, answer)
	}
	result, _ := w["command_result"].(map[string]any)
	for key, v := range result {
		if m, ok := v.(map[string]any); ok && strings.HasSuffix(key, "_step") && (c.Step.Name != m["step"] || c.Step.Interface != m["interface"]) {
			t.Errorf("understood %+v of %v", c.Step, m)
		}
		if strings.HasSuffix(key, "_result") && v != nil {
			if b, _ := json.Marshal(v); !sameJSON(t, c.Result, b) {
				t.Errorf("understood %s of %s", c.Result, b)
			}
		}
		if strings.HasSuffix(key, "_steps") {
			o, err := c.Offer()
			if err != nil || len(o.Steps) == 0 || len(o.Managers) == 0 {
				t.Errorf("no steps understood: %+v, %v", o, err)
			}
		}
	}
	return c.Err()
}

func sameJSON(t *testing.T, a, b []byte) bool {
	t.Helper()
	var x, y any
	if err := json.Unmarshal(a, &x); err != nil {
		t.Fatalf("%s: %v", a, err)
	}
	if err := json.Unmarshal(b, &y); err != nil {
		t.Fatalf("%s: %v", b, err)
	}
	return reflect.DeepEqual(x, y)
}

// answering is an agent whose answers a function gives; no network is in between.
func answering(t testing.TB, answer func(*http.Request) (int, string)) *Agent {
	t.Helper()
	agents := New(Defaults())
	agents.client.Transport = through(func(r *http.Request) (*http.Response, error) {
		status, body := answer(r)
		return &http.Response{StatusCode: status, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body)), Request: r}, nil
	})
	ag, err := agents.At(Address{URL: "https://192.0.2.10:9999", Certificate: "", Token: token, Version: "11.9.0"})
	if err != nil {
		t.Fatal(err)
	}
	return ag
}

type through func(*http.Request) (*http.Response, error)

func (f through) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }
