// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"
)

func quiet() *log.Logger { return log.New(io.Discard, "", 0) }

// TestNoAnswers: a response that is not an agent's is reported as such, never accepted.
func TestNoAnswers(t *testing.T) {
	for _, c := range []struct {
		status int
		body   string
		kind   Kind
	}{
		{200, "", Broken},
		{200, "<html>login</html>", Broken},
		{200, "null", Broken},
		{200, "[]", Broken},
		{200, `{"id":"1","command_name":"sync","command_status":"DONE"}`, Broken},
		{200, `{"id":"","command_name":"sync","command_status":"RUNNING"}`, Broken},
		{200, `{"id":"a/../b","command_name":"sync","command_status":"RUNNING"}`, Broken},
		{200, `{"id":"1","command_name":"execute_clean_step","command_status":"SUCCEEDED","command_result":{"clean_step":7}}`, Broken},
		{200, strings.Repeat(" ", 16<<20) + synced, Broken},
		{404, "nothing here", Broken},
		{302, synced, Broken},
		{500, `{"faultstring":"Object of type TypeError is not JSON serializable"}`, Broken},
		{418, `{"faultstring":"tea"}`, Broken},
		{409, `{"faultstring":"Agent is busy: executing command x"}`, Busy},
		{401, `{"faultstring":"401 Unauthorized: Token invalid."}`, Unauthorized},
		{404, `{"faultstring":"Not found"}`, Missing},
		{400, `{"faultstring":"Invalid"}`, Refused},
	} {
		ag := answering(t, func(*http.Request) (int, string) { return c.status, c.body })
		if _, err := ag.Wait(t.Context(), "1"); !Is(err, c.kind) {
			t.Errorf("%d %.80s: %v, wanted %q", c.status, c.body, err, c.kind)
		}
	}
	for _, status := range []string{"{}", `{"started_at":"now"}`, `{"started_at":-1}`, `{"started_at":1e300}`, `{"started_at":null}`} {
		ag := answering(t, func(r *http.Request) (int, string) {
			if r.URL.Path == "/v1/status" {
				return 200, status
			}
			return 200, `{"commands":[]}`
		})
		if said, err := ag.Commands(t.Context()); !Is(err, Broken) {
			t.Errorf("%s: %+v, %v; wanted no answer", status, said, err)
		}
	}
}

// TestAnythingAnAgentMaySay: any JSON of about the right form is understood or refused; what is understood can be stored and
// sent, and the token is nowhere.
func TestAnythingAnAgentMaySay(t *testing.T) {
	value := rapid.Custom(func(t *rapid.T) any {
		return rapid.SampledFrom([]any{
			nil, true, 7, -1.5, "", "x", token, "a\x00\u202e\n", strings.Repeat("é", 3000),
			[]any{},
			[]any{1, "x"},
			map[string]any{},
			map[string]any{"result": "done"},
			map[string]any{"clean_step": map[string]any{"step": "s", "interface": "deploy", "run": "f/1/2", "args": token}, "clean_result": "done"},
			map[string]any{"clean_steps": map[string]any{"M": []any{map[string]any{"step": "s", "interface": "deploy", "priority": 10}}}},
			map[string]any{"type": "T", "code": 500, "message": "no: " + token, "details": token},
		}).Draw(t, "value")
	})
	rapid.Check(t, func(t *rapid.T) {
		answer := map[string]any{"id": "1", "command_name": "execute_clean_step", "command_status": "SUCCEEDED", "command_error": nil, "command_result": nil}
		for range rapid.IntRange(0, 3).Draw(t, "changes") {
			key := rapid.SampledFrom([]string{"id", "command_name", "command_status", "command_error", "command_result", "faultstring"}).Draw(t, "key")
			answer[key] = rapid.OneOf(value, rapid.SampledFrom([]any{"RUNNING", "FAILED", "CLEAN_VERSION_MISMATCH", "get_clean_steps"})).Draw(t, "new")
		}
		body, err := json.Marshal(answer)
		if err != nil {
			t.Fatal(err)
		}
		understood(t, rapid.SampledFrom([]int{200, 200, 200, 400, 401, 404, 409, 500}).Draw(t, "status"), string(body))
	})
}

// FuzzAnswer is the same for any bytes.
func FuzzAnswer(f *testing.F) {
	f.Add(200, synced)
	f.Add(200, `{"commands":[`+synced+`]}`)
	f.Add(200, `{"id":"1","command_name":"execute_clean_step","command_status":"SUCCEEDED","command_result":{"clean_step":{"step":"s"},"clean_result":"x"}}`)
	f.Add(409, `{"faultcode":"Client","faultstring":"Agent is busy"}`)
	f.Fuzz(func(t *testing.T, status int, body string) { understood(t, status, body) })
}

type failer interface{ Errorf(string, ...any) }

func understood(t failer, status int, body string) {
	agents := New(Defaults())
	agents.client.Transport = through(func(r *http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: status, Header: http.Header{}, Body: io.NopCloser(strings.NewReader(body)), Request: r}, nil
	})
	ag, err := agents.At(Address{URL: "http://192.0.2.10:9999", Token: token})
	if err != nil {
		t.Errorf("%v", err)
		return
	}
	c, err := ag.one(context.Background(), "wait", http.MethodGet, "/v1/commands/1", nil, nil)
	if err == nil {
		if _, offerErr := c.Offer(); offerErr != nil {
			checkError(t, offerErr, body)
		}
		if !plain(c.ID) || !plain(c.Name) {
			t.Errorf("id %q and name %q of %q", c.ID, c.Name, body)
		}
		if _, err := json.Marshal(c); err != nil {
			t.Errorf("%q gives what cannot be stored: %v", body, err)
		}
		err = c.Err()
	}
	if err != nil {
		checkError(t, err, body)
	}
}

func checkError(t failer, err error, body string) {
	var e *Error
	if text := err.Error(); !errors.As(err, &e) || e.Kind == "" || strings.Contains(text, token) || len(text) > 3*longest || !utf8.ValidString(text) {
		t.Errorf("%q gives the error %q", body, text)
	}
}
