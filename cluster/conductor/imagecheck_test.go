// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/client"
	"ferrite/internal/diskimage"
	"ferrite/internal/errcode"
	"ferrite/internal/sched/ctxtime"
	"ferrite/internal/sim/agents"
)

// publisher serves one image, whose content changes while its size stays.
type publisher struct {
	url, sum string // the sum is that of edition 0

	edition atomic.Int64
	takes   atomic.Int64 // tens of seconds for a download
	dated   atomic.Bool
	breaks  atomic.Bool
	fails   atomic.Int64 // the status of all answers; -1 = there is none
	slowly  atomic.Int64 // counts the slow downloads that were completed
}

func edition(k int64) []byte {
	return diskimage.Sample(fmt.Appendf(nil, "%s%d", strings.Repeat("a disk ", 50000), k))
}

func newPublisher(t *testing.T) *publisher {
	p := &publisher{sum: fmt.Sprintf("%x", sha256.Sum256(edition(0)))}
	s := newServer(t, p)
	t.Cleanup(s.Close)
	p.url = s.URL + "/os.raw"
	return p
}

func (p *publisher) ServeHTTP(w http.ResponseWriter, q *http.Request) {
	if status := p.fails.Load(); status < 0 {
		panic(http.ErrAbortHandler)
	} else if status > 0 {
		w.WriteHeader(int(status))
		return
	}

	data, takes := edition(p.edition.Load()), p.takes.Load()
	w.Header().Set("Content-Length", strconv.Itoa(len(data)))
	if p.dated.Load() {
		w.Header().Set("ETag", fmt.Sprintf(`"%d"`, p.edition.Load()))
	}
	if q.Method == http.MethodHead {
		return
	}

	const tail = 100
	_, _ = w.Write(data[:len(data)-tail])
	data = data[len(data)-tail:]
	for range takes {
		_, _ = w.Write(data[:1])
		data = data[1:]
		w.(http.Flusher).Flush()
		if !ctxtime.Sleep(q.Context(), 10*time.Second) {
			return
		}
	}
	if !p.breaks.Load() {
		p.slowly.Add(min(takes, 1))
		_, _ = w.Write(data)
	}
}

// installedFrom returns active nodes that have edition 0.
func (r flowRig) installedFrom(p *publisher, count int) (names []string) {
	for i := range count {
		name := r.available(i, "direct")
		r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, p.url, p.sum))
		r.move(name, "active", "", "active")
		r.runs(i, agents.System)
		names = append(names, name)
	}
	return names
}

func TestARunningSystemSurvivesAWrongChecksum(t *testing.T) {
	onGateRig(t, 1, withoutCleaning, func(r *guardRig) {
		p := newPublisher(r.t)
		name, api := r.installedFrom(p, 1)[0], newJobUser(r.t, r.c)
		r.move(name, "rebuild", "", "active")
		r.runs(0, agents.System)
		undisturbed := r.watchTenant(0)

		p.edition.Store(1)
		image := client.Deployment{Image: p.url, Checksum: p.sum}
		for _, source := range []string{"http", "local"} {
			r.set(name, "/instance_info/image_download_source", strconv.Quote(source))
			r.ask(400, name, "rebuild", "", "wrong checksum", "nothing was done to the machine")
			for _, d := range []client.Deployment{{}, {DryRun: true}, image} {
				_, err := api.Rebuild(r.t.Context(), name, d)
				require.ErrorContains(r.t, err, "wrong checksum", source)
			}
		}
		_, err := api.CheckDeployment(r.t.Context(), name, "", image)
		require.ErrorContains(r.t, err, "wrong checksum")
		assert.Equal(r.t, errcode.UnknownImage, client.CodeOf(err))

		r.set(name, "/instance_info/image_download_source", `"http"`)
		p.edition.Store(0)
		p.breaks.Store(true)
		r.ask(400, name, "rebuild", "", "broke off")
		for _, status := range []int64{http.StatusServiceUnavailable, http.StatusTooManyRequests, -1} {
			p.fails.Store(status)
			r.ask(400, name, "rebuild", "", "try again when the server works")
		}
		p.fails.Store(0)
		r.settles(name, "active", `"last_error":null`)
		undisturbed()

		p.breaks.Store(false)
		r.move(name, "rebuild", "", "active")
	})
}

func TestAFailingServerDoesNotSkipTheCheck(t *testing.T) {
	onGateRig(t, 1, withoutCleaning, func(r *guardRig) {
		p := newPublisher(r.t)
		name := r.installedFrom(p, 1)[0]
		undisturbed := r.watchTenant(0)
		var status, probes atomic.Int64
		flaky := newServer(r.t, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
			if q.Method == http.MethodGet && probes.Add(-1) < 0 {
				w.WriteHeader(int(status.Load()))
				return
			}
			p.ServeHTTP(w, q)
		}))
		defer flaky.Close()

		r.set(name, "/instance_info/image_source", strconv.Quote(flaky.URL+"/os.raw"))
		for _, c := range []struct{ status, probes int64 }{{408, 0}, {429, 0}, {401, 1}, {403, 1}, {404, 1}} {
			time.Sleep(time.Minute)
			status.Store(c.status)
			probes.Store(c.probes)
			r.ask(400, name, "rebuild", "", "try again when the server works")
		}

		status.Store(http.StatusServiceUnavailable)
		r.set(name, "/instance_info", fmt.Sprintf(`{"image_source":%q,"image_checksum":%q}`, p.url, flaky.URL+"/SHA256SUMS"))
		r.ask(400, name, "rebuild", "", "SHA256SUMS", "try again when the server works")
		undisturbed()
	})
}

func TestAnImageThatOnlyTheMachineReachesIsLeftToItsAgent(t *testing.T) {
	onGateRig(t, 1, withoutCleaning, func(r *guardRig) {
		p := newPublisher(r.t)
		name := r.installedFrom(p, 1)[0]
		hidden := newServer(r.t, http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
			if r.farm.Look(0).State == agents.System {
				w.WriteHeader(http.StatusForbidden)
				return
			}
			p.ServeHTTP(w, q)
		}))
		defer hidden.Close()
		r.set(name, "/instance_info/image_source", strconv.Quote(hidden.URL+"/os.raw"))
		r.move(name, "rebuild", "", "active")
	})
}

func TestAJobReadsASlowImageOnceAndNoticesItsReplacement(t *testing.T) {
	onGateRig(t, 3, withoutCleaning, func(r *guardRig) {
		p := newPublisher(r.t)
		names, u := r.installedFrom(p, 3), newJobUser(r.t, r.c)
		job := client.JobRequest{
			Selector: strings.Join(names, ","), Verb: "provision", Target: "rebuild",
			JobOptions: client.JobOptions{WaveSize: 1, Interval: 600, DryRun: true},
		}
		run := func(meanwhile func()) string {
			created, err := u.CreateJob(r.t.Context(), job)
			meanwhile()
			time.Sleep(time.Hour)
			return u.results(created, err)
		}

		p.takes.Store(30) // longer than a job repeats other refusals
		assert.Equal(r.t, 3, strings.Count(run(func() {}), ":succeeded"))
		assert.EqualValues(r.t, 1, p.slowly.Load())

		job.DryRun = false
		p.takes.Store(0)
		p.dated.Store(true)
		second, third := r.watchTenant(1), r.watchTenant(2)
		results := run(func() {
			time.Sleep(5 * time.Minute)
			p.takes.Store(30)
			p.edition.Store(1)
		})
		assert.Equal(r.t, fmt.Sprintf("%s:succeeded %s:failed:400 %s:failed:400", names[0], names[1], names[2]), results)
		assert.EqualValues(r.t, 2, p.slowly.Load())
		r.settles(names[1], "active")
		second()
		third()
	})
}

func TestAClientRepeatsItsRequestUntilASlowImageIsRead(t *testing.T) {
	onGateRig(t, 1, withoutCleaning, func(r *guardRig) {
		p := newPublisher(r.t)
		name, api := r.installedFrom(p, 1)[0], newJobUser(r.t, r.c)
		p.takes.Store(30)
		p.edition.Store(1)

		_, err := api.Rebuild(r.t.Context(), name, client.Deployment{})
		require.ErrorContains(r.t, err, "wrong checksum")
		r.settles(name, "active")

		// The file is corrected while the conductor reads the wrong one.
		p.dated.Store(true)
		time.AfterFunc(time.Minute, func() { p.edition.Store(0) })
		_, err = api.CheckDeployment(r.t.Context(), name, "", client.Deployment{Image: p.url, Checksum: p.sum})
		require.NoError(r.t, err)
	})
}

func TestIronicsRebuildAwaitsASlowImageThroughARestart(t *testing.T) {
	onGateRig(t, 1, withoutCleaning, func(r *guardRig) {
		p := newPublisher(r.t)
		name := r.installedFrom(p, 1)[0]
		undisturbed := r.watchTenant(0)
		p.takes.Store(30)
		p.edition.Store(1)

		r.move(name, "rebuild", "", "wait call-back", "fetch_image")
		r.restart()
		time.Sleep(10 * time.Minute)
		r.settles(name, "deploy failed", "wrong checksum", `"maintenance":false`)
		undisturbed()

		p.takes.Store(0)
		r.ask(400, name, "active", "", "wrong checksum") // the system still runs
	})
}

func TestIronicsRebuildGoesOnAfterASlowImage(t *testing.T) {
	onGateRig(t, 1, withoutCleaning, func(r *guardRig) {
		p := newPublisher(r.t)
		name := r.installedFrom(p, 1)[0]
		p.takes.Store(30)
		r.move(name, "rebuild", "", "wait call-back", "fetch_image")
		p.takes.Store(0)
		time.Sleep(10 * time.Minute)
		r.settles(name, "active")
		assert.EqualValues(r.t, 1, p.slowly.Load())
	})
}
