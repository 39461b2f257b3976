// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"path"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
)

func TestMaintenanceWarnsOfAPowerFailure(t *testing.T) { // P11
	faults := map[string]string{"n1": "clean failure", "n2": "power failure"}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		assert.NoError(t, json.NewEncoder(w).Encode(map[string]string{"fault": faults[path.Base(r.URL.Path)]}))
	}))
	defer server.Close()
	api := client.New(server.URL)

	warnings := powerFailureWarnings(t.Context(), api, []string{"n1", "n2"})
	require.Len(t, warnings, 1)
	assert.Contains(t, warnings[0], "ferrite node power on n2")
}
