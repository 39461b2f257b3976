// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package site

import (
	"context"
	"io/fs"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/sched/ctxtime"
	"ferrite/test/safety/internal/timeline"
)

// This file has the faults that change data folders.

// damage overwrites a sector of one of the conductor's files. A restart then finds what the conductor has not noticed by itself.
func (s *Site) damage(m *member, choice uint64) func() {
	rnd := rand.New(rand.NewPCG(choice, 0))
	var files []string
	_ = filepath.WalkDir(m.dir, func(path string, d fs.DirEntry, err error) error { // files come and go meanwhile
		if err == nil && d.Type().IsRegular() && filepath.Dir(path) != m.dir {
			files = append(files, path)
		}
		return nil
	})
	require.NotEmpty(s.t, files)
	path := files[rnd.IntN(len(files))]
	if f, err := os.OpenFile(path, os.O_WRONLY, 0); err == nil {
		defer f.Close()
		const sector, usedAtLeast = 512, 256 << 10 // the larger files are mostly holes
		if info, err := f.Stat(); err == nil && info.Size() > 0 {
			at := rnd.Int64N(min(info.Size(), usedAtLeast)) / sector * sector
			_, err = f.WriteAt(make([]byte, min(sector, info.Size()-at)), at)
			require.NoError(s.t, err)
		}
	}
	return func() {
		m.stop(syscall.SIGTERM)
		if !s.recovers(30 * time.Second) {
			s.note("empty folder", "for "+m.name+", which has not repaired "+filepath.Base(path))
			m.stop(syscall.SIGKILL)
			require.NoError(s.t, os.RemoveAll(m.dir))
			s.recover()
		}
	}
}

// olderFolder copies a conductor's folder, lets it run on, and puts the copy back while the others run.
func (s *Site) olderFolder(m *member, _ uint64) func() {
	m.stop(syscall.SIGKILL)
	older := s.copyOf(m)
	s.recover()
	return func() {
		m.stop(syscall.SIGKILL)
		s.putBack(m, older)
		s.recover()
	}
}

func (s *Site) copyOf(m *member) string {
	older := filepath.Join(s.t.TempDir(), "data")
	s.copy(m.dir, older)
	return older
}

func (s *Site) putBack(m *member, older string) {
	require.NoError(s.t, os.RemoveAll(m.dir))
	s.copy(older, m.dir)
	require.NoError(s.t, os.RemoveAll(older))
	s.flush(m)
}

func (s *Site) copy(from, to string) {
	out, err := exec.Command("cp", "-a", "--sparse=always", from, to).CombinedOutput()
	require.NoError(s.t, err, "%s", out)
}

// flush makes what the operator has put into a folder survive the next power cut.
func (s *Site) flush(m *member) {
	out, err := exec.Command("sync", "-f", filepath.Dir(m.dir)).CombinedOutput()
	require.NoError(s.t, err, "%s", out)
}

// rewind is a backup or a copy to which the cluster will go back.
type rewind struct {
	timeline.Rewound
	rounds  int // of other faults that come first
	putBack func()
}

// prepare takes a backup or a copy, unless one is waiting already.
func (s *Site) prepare(how string, choice uint64, take func() (putBack func())) func() {
	if s.rewind == nil {
		r := &rewind{Rewound: timeline.Rewound{How: how, From: s.cfg.Log.Now()}, rounds: 1 + int(choice%3)}
		if r.putBack = take(); r.putBack != nil {
			r.To, s.rewind = s.cfg.Log.Now(), r
		}
	}
	return nothing
}

func (s *Site) backUp(m *member, choice uint64) func() {
	return s.prepare("restore", choice, func() func() {
		file := filepath.Join(s.t.TempDir(), "backup")
		if out, err := s.Command("backup", file, "--api", "http://"+m.at(apiPort)); err != nil {
			s.note("failed backup", out)
			return nil
		}
		return func() {
			for _, each := range s.members {
				require.NoError(s.t, os.RemoveAll(each.dir))
				s.flush(each)
			}
			out, err := s.Command("restore", file, "--cluster-key-file", s.key, "--name", m.name, "--data-dir", m.dir)
			require.NoError(s.t, err, out)
		}
	})
}

func (s *Site) copyFolders(_ *member, choice uint64) func() {
	return s.prepare("older folders of all", choice, func() func() {
		s.killAll()
		var older []string
		for _, m := range s.members {
			older = append(older, s.copyOf(m))
		}
		return func() {
			for i, m := range s.members {
				s.putBack(m, older[i])
			}
		}
	})
}

// rewindIfDue goes back to the backup or the copy that is waiting.
func (s *Site) rewindIfDue(ctx context.Context) {
	r := s.rewind
	if r == nil {
		return
	}
	if r.rounds--; r.rounds >= 0 {
		return
	}
	s.rewind = nil
	s.killAll()
	s.Faults[r.How]++
	s.cfg.Log.AddToAll(r.Rewound)
	r.putBack()
	s.recover()
	ctxtime.Sleep(ctx, 8*time.Second) // the manual asks for a round of the power sync
	s.liftDoubt()
	ctxtime.Sleep(ctx, 10*time.Second)
}

// liftDoubt is the operator's answer to doubt about the data folder. It vouches for no machine.
func (s *Site) liftDoubt() {
	_, _ = s.Command("doubt", "lift", "--api", s.APIs()[0]) // there may be none, and older releases have no such command
}
