// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEarlierArchivesOfLogsDoNotOverflowTheListOfCommands(t *testing.T) {
	one := `{"id":"a","command_name":"collect_system_logs","command_status":"SUCCEEDED","command_result":{"system_logs":"` + strings.Repeat("A", 600) + `"}}`
	answers := map[string]string{"GET /v1/status": `{"started_at":1700000000}`, "POST /v1/commands/": one, "GET /v1/commands/": `{"commands":[` + one + "," + one + "]}"}
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = fmt.Fprint(w, answers[r.Method+" "+r.URL.Path]) }))
	defer s.Close()
	cfg := Defaults()
	cfg.Largest = 1000
	agents := New(cfg)
	defer agents.Close()
	a, err := agents.At(Address{URL: s.URL})
	require.NoError(t, err)
	c, err := a.Tell(t.Context(), "log.collect_system_logs", nil, nil)
	require.NoError(t, err)
	require.Contains(t, string(c.Result), "AAAA")
	said, err := a.Commands(t.Context())
	require.NoError(t, err)
	require.Len(t, said.Commands, 2)
}
