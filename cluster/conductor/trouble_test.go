// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/cluster/routing"
	"ferrite/persistence"
)

func TestARepairAtTheStartIsReportedWithoutItsFiles(t *testing.T) {
	c := &core{placement: routing.Alone("c1", "", 1, Skills().Drivers)}
	c.opening.Store(true)
	c.repairing.Store(&persistence.Trouble{Kind: persistence.DataDamaged, Text: "/var/lib/ferrite/wal/1.wal has a bad block"})
	require.EqualError(t, c.Ready(), "waits for the repair of its damaged data")

	registry := prometheus.NewRegistry()
	registry.MustRegister(prometheus.CollectorFunc(func(ch chan<- prometheus.Metric) { c.ownMetrics(ch) }))
	page := httptest.NewRecorder()
	promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(page, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	for _, sample := range []string{
		`conductor_disk_trouble{kind="damaged"} 1`, `conductor_disk_trouble{kind="hung"} 0`,
		"conductor_repairs_total 0", "conductor_scrub_last_time_seconds 0", "conductor_scrub_interval_seconds 43200",
	} {
		assert.Contains(t, page.Body.String(), "\n"+sample+"\n")
	}
}

func TestAFigureThatWaitsForTheDiskKeepsItsLastValue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var figure lastKnown[int]
		require.Equal(t, 1, figure.get(func() int { return 1 }))
		var reads atomic.Int32
		thaw := make(chan struct{})
		for range 3 {
			assert.Equal(t, 1, figure.get(func() int { reads.Add(1); <-thaw; return 2 }))
		}
		assert.EqualValues(t, 1, reads.Load())
		close(thaw)
		synctest.Wait()
		assert.Equal(t, 3, figure.get(func() int { return 3 }))
	})
}
