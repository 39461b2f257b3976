// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package firsthour

import (
	"context"
	"net/http"
	"time"

	"ferrite/client"
	"ferrite/internal/host/doctor"
	"ferrite/internal/sched/ctxtime"
)

// Cost is all that the conductor has used, also for its work in the background.
type Cost struct {
	Seconds, CPUSeconds float64
	Commits, LogBytes   float64
	Allocs, AllocBytes  float64
}

func (c Cost) since(before Cost) Cost {
	return Cost{
		Seconds: c.Seconds - before.Seconds, CPUSeconds: c.CPUSeconds - before.CPUSeconds,
		Commits: c.Commits - before.Commits, LogBytes: c.LogBytes - before.LogBytes,
		Allocs: c.Allocs - before.Allocs, AllocBytes: c.AllocBytes - before.AllocBytes,
	}
}

// used returns the cost since the conductor's start.
func (s *site) used(ctx context.Context) (Cost, error) {
	ctx, cancel := context.WithTimeout(ctx, answerTime)
	defer cancel()

	cost := Cost{Seconds: time.Since(s.started).Seconds()}
	cluster, err := client.New(s.api).Cluster(ctx)
	if err != nil {
		return Cost{}, err
	}
	self, _ := cluster.Member(cluster.Conductor)
	cost.Commits = float64(self.Applied)

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.api+"/metrics", nil)
	if err != nil {
		return Cost{}, err
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return Cost{}, err
	}
	defer answer.Body.Close()

	metrics, err := doctor.ReadMetrics(answer.Body)
	cost.CPUSeconds, _ = metrics.Value("process_cpu_seconds_total")
	cost.LogBytes, _ = metrics.Value("conductor_raft_applied_bytes_total")
	cost.Allocs, _ = metrics.Value("go_memstats_mallocs_total")
	cost.AllocBytes, _ = metrics.Value("go_memstats_alloc_bytes_total")
	return cost, err
}

// cpu asks the kernel, because a page of metrics would cost the conductor a walk over all nodes.
func (s *site) cpu() (seconds float64, _ error) {
	stat, err := s.proc.Stat()
	return stat.CPUTime(), err
}

func (s *site) watchMemory(ctx context.Context) {
	for ctxtime.Sleep(ctx, 100*time.Millisecond) {
		s.noteMemory()
	}
}

func (s *site) noteMemory() {
	status, _ := s.proc.NewStatus() // the running step notices a conductor that has ended
	s.peakMemory.Store(max(s.peakMemory.Load(), int64(status.RssAnon)))
}
