// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
)

func TestAnAgentWhoseStartTimeKeepsChangingIsNotAskedForEver(t *testing.T) {
	var asked atomic.Int32
	s := serve(t, nil, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Connection", "close")
		fmt.Fprintf(w, `{"commands":[],"started_at":%d}`, 100+min(asked.Add(1), 100))
	})
	agents := New(Defaults())
	defer agents.Close()
	_, err := at(t, agents, Address{URL: s.URL}).Commands(t.Context())
	if !Is(err, Broken) || !strings.Contains(err.Error(), "another start time") || asked.Load() != 1+2*mostStarts {
		t.Errorf("%v after %d requests", err, asked.Load())
	}
}
