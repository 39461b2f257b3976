// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/httpapi/tokentext"
)

func TestSecretsStatusTellsPrograms(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/v1/x/secrets" {
			t.Errorf("asked for %s", r.URL.Path)
		}
		_, _ = io.WriteString(w, `{"key":"aa","rotating":"bb","resealed":3,"left":4}`)
	}))
	t.Cleanup(s.Close)
	t.Setenv("FERRITE_API", s.URL)
	for form, want := range map[string]string{"text": "rotating from bb, 3 records re-encrypted, 4 left\n", "json": `"left": 4,`, "yaml": "left: 4\n"} {
		if code, out, errOut := ferrite("secrets", "status", "-o", form); code != 0 || !strings.Contains(out, want) {
			t.Errorf("%s: %d %s%s", form, code, out, errOut)
		}
	}
	if code, _, _ := ferrite("secrets", "status", "-o", "xml"); code != exitUsage {
		t.Errorf("-o xml ends with %d", code)
	}
}

func TestARotationThatEndsItsOwnSessionSucceeds(t *testing.T) {
	var begun atomic.Bool
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodPost:
			begun.Store(true)
			w.WriteHeader(http.StatusAccepted)
		case begun.Load():
			w.WriteHeader(http.StatusUnauthorized)
		default:
			_, _ = io.WriteString(w, `{"key":"aa"}`)
		}
	}))
	t.Cleanup(s.Close)
	t.Setenv("FERRITE_API", s.URL)

	code, _, _ := ferrite("secrets", "rotate")
	assert.NotZero(t, code, "without a session, the refusal has another cause")

	begun.Store(false)
	t.Setenv("FERRITE_API_TOKEN", tokentext.SessionPrefix+"x")
	code, out, errOut := ferrite("secrets", "rotate")
	assert.Zero(t, code, errOut)
	assert.Contains(t, out, "ferrite login")
}
