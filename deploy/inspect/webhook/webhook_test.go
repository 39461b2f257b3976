// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package webhook

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
)

func TestCall(t *testing.T) {
	for status, tries := range map[int]int32{204: 1, 302: 1, 404: 1, 503: 3} {
		var calls atomic.Int32
		s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Header.Get("X-Key") == "s3cret" {
				calls.Add(1)
			}
			http.Redirect(w, r, "/elsewhere", status)
		}))
		err := Call(t.Context(), map[string]any{
			"url": s.URL + "/s3cret", "headers": map[string]any{"X-Key": "s3cret"}, "retries": 2.0, "backoff_factor": 0.0, "timeout": 30.0,
		})
		s.Close()
		if calls.Load() != tries || (err == nil) != (status == 204) || strings.Contains(fmt.Sprint(err), "s3cret") {
			t.Errorf("status %d: %d calls, wanted %d; error %v", status, calls.Load(), tries, err)
		}
	}
	if Call(t.Context(), map[string]any{"url": "no URL"}) == nil {
		t.Error("a call without a URL succeeded")
	}
}
