// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package ramdisklogs

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/deploy/ramdisklogs/logbundle"
	"ferrite/node"
)

// rig is a keeper named c1 on the fake clock.
type rig struct {
	*Keeper
	t       *testing.T
	nodes   sync.Map
	full    atomic.Bool
	fetched atomic.Int32
}

func archiveOf(journal string) string {
	return base64.StdEncoding.EncodeToString(logbundle.Pack(logbundle.About{}, []logbundle.File{{Name: "journal", Text: journal}}, func(s string) string { return s }))
}

func newRig(t *testing.T, change func(*Config)) *rig {
	r := &rig{t: t}
	cfg := Config{
		Settings: Settings{Collect: "on_failure", MaxMB: 10}, Name: "c1", Dir: filepath.Join(t.TempDir(), "logs"), Logger: slog.New(slog.DiscardHandler), DiskFull: r.full.Load,
		Node: func(uuid string) (*node.Node, bool) {
			v, _ := r.nodes.Load(uuid)
			n, ok := v.(*node.Node)
			return n, ok
		},
		Fetch: func(context.Context, *node.Node) (string, error) { r.fetched.Add(1); return archiveOf("a line\n"), nil },
	}
	if change != nil {
		change(&cfg)
	}
	r.Keeper = New(cfg)
	go func() { _ = r.Run(t.Context()) }()
	synctest.Wait()
	return r
}

func (r *rig) node(i int, state node.State) *node.Node {
	n := &node.Node{UUID: fmt.Sprintf("aaaaaaaa-0000-4000-8000-%012d", i), CreatedAt: time.Now(), ProvisionState: state, Paused: &node.Intent{ID: "op", Agent: true}}
	r.nodes.Store(n.UUID, n)
	return n
}

func (r *rig) fail(n *node.Node, key string) {
	r.Collect(n, node.LogOccasion{Flow: "deploy", Failed: true, Key: key})
	time.Sleep(time.Second)
}

func (r *rig) list(n *node.Node) logbundle.Listing { return r.List(r.t.Context(), []string{"c1"}, n) }

func (r *rig) onDisk() int {
	files, _ := os.ReadDir(r.cfg.Dir)
	return len(files)
}

func TestTheSettingChoosesWhatIsFetched(t *testing.T) {
	for collect, want := range map[string]int{"never": 0, "on_failure": 1, "always": 2} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t, func(c *Config) { c.Collect = collect })
			n := r.node(1, node.WaitCallBack)
			r.Collect(n, node.LogOccasion{Key: "success"})
			r.fail(n, "failure")
			r.fail(n, "failure")
			assert.Len(t, r.list(n).Logs, want, collect)
			assert.EqualValues(t, want, r.fetched.Load(), collect)
		})
	}
}

func TestASilentAgentDelaysAFlowOnlyUntilTheDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, func(c *Config) {
			c.Fetch = func(ctx context.Context, _ *node.Node) (string, error) {
				<-ctx.Done()
				return "", errors.New("no answer")
			}
		})
		began := time.Now()
		var n *node.Node
		for i := range 2 * maxFetches { // waiting for a turn is part of the deadline
			n = r.node(i, node.WaitCallBack)
			r.Collect(n, node.LogOccasion{Failed: true})
		}
		assert.Contains(t, r.list(n).Warnings[0], "still collecting")
		require.True(t, r.Await(t.Context(), n.UUID))
		assert.Equal(t, Deadline, time.Since(began))
		synctest.Wait()
		assert.NotEmpty(t, r.list(n).Logs[0].Problem)
	})
}

func TestANodesSecretsNeverReachTheDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, func(c *Config) {
			c.Drive = func(node.Large) (any, error) {
				return map[string]any{"user_data": "#!/bin/sh\nenroll-with SECRET6\n"}, nil
			}
		})
		n := r.node(1, node.RescueWait)
		n.DriverInternalInfo = map[string]any{"agent_secret_token": "SECRET1"}
		n.DriverInfo = map[string]any{"ipmi_password": "SECRET2"}
		n.InstanceInfo = map[string]any{"image_pull_secret": "ann:SECRET3", "image_source": "http://ann:SECRET4@images.example/a", "configdrive": node.Large{Size: 1}}
		n.Paused.Steps = []node.StepSpec{{Args: map[string]any{node.RescuePassword: "SECRET5"}}}
		r.StepFailed(n, archiveOf("no disk\nSECRET1 SECRET2 SECRET3 SECRET4 SECRET5\nsh: enroll-with SECRET6\n"), nil)
		o, _ := n.LogOccasion(true)
		r.Collect(n, o)
		archive, err := r.Archive(t.Context(), []string{"c1"}, n, r.list(n).Logs[0].ID)
		require.NoError(t, err)
		_, files, err := logbundle.Open(archive)
		require.NoError(t, err)
		assert.Equal(t, "no disk\n****** ****** ****** ****** ******\nsh: ******\n", files[0].Text)
		assert.Zero(t, r.fetched.Load(), "the driver has asked the agent already")
	})
}

func TestAnInventorysLogsAreKeptIfALaterStepFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, nil)
		good, bad := r.node(1, node.InspectWait), r.node(2, node.InspectWait)
		r.Inspected(good, archiveOf("good\n"))
		r.Inspected(bad, archiveOf("bad\n"))
		time.Sleep(time.Minute)
		r.nodes.Store(good.UUID, &node.Node{UUID: good.UUID, CreatedAt: good.CreatedAt, Rev: 1, ProvisionState: node.Manageable, InspectionFinishedAt: time.Now()})
		r.nodes.Store(bad.UUID, &node.Node{UUID: bad.UUID, CreatedAt: bad.CreatedAt, Rev: 1, ProvisionState: node.InspectFailed})
		assert.Empty(t, r.list(good).Logs)
		require.Len(t, r.list(bad).Logs, 1)
		assert.True(t, r.list(bad).Logs[0].Failed)
	})
}

func TestOldLogsAndThoseOfDeletedNodesGo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, nil)
		quiet, noisy := r.node(1, node.WaitCallBack), r.node(2, node.WaitCallBack)
		r.fail(quiet, "")
		for i := range nodeBundles + 2 {
			r.fail(noisy, fmt.Sprint(i))
		}
		logs := r.list(noisy).Logs
		require.Len(t, logs, nodeBundles)
		assert.Equal(t, time.Second, time.Since(logs[0].Time))

		successor := r.node(2, node.WaitCallBack)
		assert.Empty(t, r.list(successor).Logs, "it has the UUID of a deleted node")
		time.Sleep(sweepEvery)
		assert.Equal(t, 1, r.onDisk())
		r.nodes.Delete(quiet.UUID)
		time.Sleep(sweepEvery)
		assert.Zero(t, r.onDisk())
	})
}

func TestTheFolderKeepsItsLimitsInBytesAcrossARestart(t *testing.T) {
	nodes := make([]*node.Node, 3)
	for i := range nodes {
		nodes[i] = &node.Node{UUID: fmt.Sprintf("aaaaaaaa-0000-4000-8000-%012d", i)}
	}
	dir, count := t.TempDir(), 0
	add := func(n *node.Node) *folder {
		f := &folder{dir: dir, room: 6 * blocks(logbundle.MaxPacked)}
		count++
		require.NoError(t, f.add(n, fmt.Sprintf("20260101T0000%02d.000Z-00000000", count), make([]byte, logbundle.MaxPacked)))
		return f
	}
	for range 4 {
		add(nodes[0])
	}
	assert.Len(t, add(nodes[0]).of(nodes[0].UUID), 4)
	add(nodes[1])
	add(nodes[1])
	f := add(nodes[2])
	assert.Equal(t, "20260101T000003.000Z-00000000", f.all[0].id)
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	assert.Len(t, files, 6)
}

func TestALowOrBrokenDiskOnlyLosesLogs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, nil)
		n := r.node(1, node.WaitCallBack)
		r.full.Store(true)
		r.fail(n, "1")
		assert.Contains(t, r.list(n).Warnings[0], "nearly full")
		r.full.Store(false)
		require.NoError(t, os.WriteFile(r.cfg.Dir, nil, 0o600))
		r.fail(n, "2")
		require.NoError(t, os.Remove(r.cfg.Dir))
		r.fail(n, "3")
		assert.Len(t, r.list(n).Logs, 1)
		assert.True(t, r.held.TryAcquire(maxHeld), "no archive stays in memory")
	})
}

type peers map[string]func(context.Context, []byte) []byte

func (p peers) Call(ctx context.Context, name string, body []byte) ([]byte, error) {
	if p[name] == nil {
		return nil, errors.New("lost")
	}
	return p[name](ctx, body), nil
}

func TestAnyConductorFindsTheLogsAndNamesThoseItCouldNotAsk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		former := newRig(t, func(c *Config) { c.Name = "c2" })
		r := newRig(t, func(c *Config) { c.Peers = peers{"c2": former.Serve(nil)} })
		n := former.node(1, node.WaitCallBack)
		former.fail(n, "")
		all := []string{"c1", "c1", "c2", "down"}
		list := r.List(t.Context(), all, n)
		require.Len(t, list.Logs, 1)
		assert.Equal(t, "c2", list.Logs[0].Conductor)
		assert.Equal(t, []logbundle.NotAsked{{Conductor: "down", Reason: "it is down or does not answer"}}, list.NotAsked)
		archive, err := r.Archive(t.Context(), all, n, list.Logs[0].ID)
		require.NoError(t, err)
		assert.Len(t, archive, int(list.Logs[0].Size))
		_, err = r.Archive(t.Context(), all, n, "../other")
		require.ErrorContains(t, err, "was not asked")
		_, err = r.Archive(t.Context(), all[:3], n, "../other")
		require.ErrorIs(t, err, logbundle.ErrRemoved)
	})
}
