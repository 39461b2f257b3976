// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ramdisklogs

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"ferrite/internal/sched/ctxtime"
	"ferrite/node"
)

// Settings are the operator's choices.
type Settings struct {
	Collect string `setting:"agent.deploy_logs_collect"` // on_failure, always or never
	MaxMB   int    `setting:"ramdisk_logs_max_mb"`
}

// Peers are the other conductors.
type Peers interface {
	// Call sends a request to Serve of another conductor, at most once.
	Call(ctx context.Context, conductor string, body []byte) ([]byte, error)
}

// Config is what a Keeper needs.
type Config struct {
	Settings
	Name     string // of this conductor
	Dir      string // it is created with the first bundle
	Peers    Peers
	Node     func(uuid string) (*node.Node, bool)              // reads the replica
	Drive    func(node.Large) (any, error)                     // reads a stored config drive
	Fetch    func(context.Context, *node.Node) (string, error) // asks a node's agent for its archive
	DiskFull func() bool                                       // nothing is written while it is true
	Logger   *slog.Logger
}

const (
	// Deadline bounds one collection, and with it the delay of a flow.
	Deadline = 20 * time.Second

	maxFetches = 64
	maxHeld    = 128 << 20 // bytes of archives that wait in memory
	leastHeld  = 32 << 10  // what an archive counts as at least

	inspectionPoll = 250 * time.Millisecond
	inspectionWait = 10 * time.Minute // from an inventory to the end of its inspection
	sweepEvery     = 30 * time.Second
)

// Keeper collects and keeps the logs of one conductor.
type Keeper struct {
	cfg     Config
	life    context.Context
	stop    context.CancelFunc
	fetches *semaphore.Weighted
	held    *semaphore.Weighted
	queue   chan *job
	folder  folder

	mu   sync.Mutex
	jobs map[string][]*job // by node, until they are stored or dropped
}

// job is a bundle on its way to the disk.
type job struct {
	n        *node.Node // as it was while the agent ran
	occasion node.LogOccasion
	key      string // equal for jobs that would store the same logs
	time     time.Time
	archive  string
	problem  error
	fetched  chan struct{} // closed when the agent is no longer needed
	done     chan struct{}
}

func (j *job) weight() int64 { return int64(max(len(j.archive), leastHeld)) }

// New returns a Keeper. It stores nothing until Run is called.
func New(cfg Config) *Keeper {
	k := &Keeper{
		cfg: cfg, fetches: semaphore.NewWeighted(maxFetches), held: semaphore.NewWeighted(maxHeld), queue: make(chan *job, maxHeld/leastHeld),
		folder: folder{dir: cfg.Dir, room: int64(cfg.MaxMB) * 1e6}, jobs: map[string][]*job{},
	}
	k.life, k.stop = context.WithCancel(context.Background())
	return k
}

func (k *Keeper) wants(failed bool) bool {
	return k.cfg.Collect == "always" || failed && k.cfg.Collect == "on_failure"
}

// begin registers a job, unless the same logs are stored or on their way.
func (k *Keeper) begin(n *node.Node, o node.LogOccasion) *job {
	j := &job{n: n, occasion: o, time: time.Now().UTC(), fetched: make(chan struct{}), done: make(chan struct{})}
	j.key = fmt.Sprintf("%.4x", sha256.Sum256([]byte(o.Key)))
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, other := range k.jobs[n.UUID] {
		if other.key == j.key {
			return nil
		}
	}
	if k.folder.has(n, j.key) {
		return nil
	}
	k.jobs[n.UUID] = append(k.jobs[n.UUID], j)
	return j
}

func (k *Keeper) end(j *job) {
	k.mu.Lock()
	defer k.mu.Unlock()
	var rest []*job // a new slice, because jobsOf hands the old one out
	for _, other := range k.jobs[j.n.UUID] {
		if other != j {
			rest = append(rest, other)
		}
	}
	if k.jobs[j.n.UUID] = rest; rest == nil {
		delete(k.jobs, j.n.UUID)
	}
	close(j.done)
}

func (k *Keeper) jobsOf(uuid string) []*job {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.jobs[uuid]
}

// hold accounts for a job's archive, or drops the job.
func (k *Keeper) hold(j *job, archive string, problem error) bool {
	j.archive, j.problem = archive, problem
	close(j.fetched)
	if k.held.TryAcquire(j.weight()) {
		return true
	}
	k.cfg.Logger.Warn("a ramdisk's logs were dropped: too many wait to be stored", "node", j.n.UUID)
	k.end(j)
	return false
}

func (k *Keeper) release(j *job) {
	k.held.Release(j.weight())
	k.end(j)
}

// Collect fetches the logs of a node's agent in the background, if the settings want them.
func (k *Keeper) Collect(n *node.Node, o node.LogOccasion) {
	if !k.wants(o.Failed) {
		return
	}
	if j := k.begin(n, o); j != nil {
		go func() {
			if archive, err := k.fetch(n); k.hold(j, archive, err) {
				k.queue <- j
			}
		}()
	}
}

func (k *Keeper) fetch(n *node.Node) (string, error) {
	ctx, cancel := context.WithTimeout(k.life, Deadline)
	defer cancel()
	if k.fetches.Acquire(ctx, 1) != nil {
		return "", errors.New("the conductor was busy with the logs of other nodes")
	}
	defer k.fetches.Release(1)
	return k.cfg.Fetch(ctx, n)
}

// Await returns when no logs are being fetched from a node's agent. It reports false if ctx ended first.
func (k *Keeper) Await(ctx context.Context, uuid string) bool {
	for _, j := range k.jobsOf(uuid) {
		select {
		case <-j.fetched:
		case <-ctx.Done():
			return false
		}
	}
	return true
}

// StepFailed takes what a driver got when it asked for the logs after a failed step, so that the agent is not asked twice.
func (k *Keeper) StepFailed(n *node.Node, archive string, problem error) {
	o, ok := n.LogOccasion(true)
	if !ok || !k.wants(true) {
		return
	}
	if j := k.begin(n, o); j != nil && k.hold(j, archive, problem) {
		k.queue <- j
	}
}

// Inspected takes the archive that came with an accepted inventory; n is the node before that. Later steps may still fail the
// inspection, so the archive waits in memory for its end.
func (k *Keeper) Inspected(n *node.Node, archive string) {
	o, ok := n.LogOccasion(false)
	if !ok || archive == "" || !k.wants(true) {
		return
	}
	j := k.begin(n, node.LogOccasion{Flow: o.Flow, Key: o.Key + " inventory"})
	if j == nil || !k.hold(j, archive, nil) {
		return
	}
	go func() {
		if j.occasion.Failed = k.inspectionFails(n, o); k.wants(j.occasion.Failed) {
			k.queue <- j
		} else {
			k.release(j)
		}
	}()
}

// inspectionFails waits for the end of an inspection. One that does not end in time counts as failed.
func (k *Keeper) inspectionFails(before *node.Node, o node.LogOccasion) bool {
	ctx, cancel := context.WithTimeout(k.life, inspectionWait)
	defer cancel()
	for {
		n, ok := k.cfg.Node(before.UUID)
		if !ok {
			return false
		}
		if now, _ := n.LogOccasion(false); n.Rev > before.Rev && (now.Key != o.Key || n.Discovered()) {
			return n.InspectionFinishedAt.IsZero()
		}
		if !ctxtime.Sleep(ctx, inspectionPoll) {
			return true
		}
	}
}

// Run stores bundles, and removes those of deleted nodes, until ctx ends. The replica must be current when it is called.
func (k *Keeper) Run(ctx context.Context) error {
	defer k.stop()
	sweep := func() {
		if err := k.folder.sweep(k.cfg.Node); err != nil {
			k.cfg.Logger.Warn("old ramdisk logs could not be removed", "error", err)
		}
	}
	sweep()
	every := time.NewTicker(sweepEvery)
	defer every.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-every.C:
			sweep()
		case j := <-k.queue:
			if err := k.store(j); err != nil {
				k.cfg.Logger.Warn("a ramdisk's logs could not be stored", "node", j.n.UUID, "error", err)
			}
			k.release(j)
		}
	}
}
