// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cmd/ferrite/internal/cli/cmdutil"
	"ferrite/internal/config"
	"ferrite/internal/text/redact"
)

func TestFirmwareWorkIsNotReportedAsNothingUnderWay(t *testing.T) {
	e := &examination{fleet: &fleetSummary{FirmwareWork: 1, FirmwareNodes: []troubledNode{{Name: "r07n02"}}}}
	e.operations()
	require.Len(t, e.findings, 1)
	assert.Equal(t, "under way on 1 node: r07n02", e.findings[0].Found)
}

func TestAConductorThatIsReadyWithTroubleIsStillAConductor(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/readyz" {
			w.WriteHeader(http.StatusNotFound)
		}
		_, _ = io.WriteString(w, "ready, but the disk is nearly full\n")
	}))
	defer server.Close()
	settings, err := config.Read(pflag.NewFlagSet("", pflag.ContinueOnError), nil)
	require.NoError(t, err)
	target, err := newAPITarget(&cmdutil.API{URL: server.URL}, settings, "")
	require.NoError(t, err)

	e := &examination{ctx: t.Context(), settings: settings, api: target, known: redact.New()}
	e.conductor()
	assert.True(t, e.up)
	assert.Contains(t, fmt.Sprint(e.findings), server.URL+" is ready, but the disk is nearly full")
}
