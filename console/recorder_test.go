// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package console

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/console/stream"
	"ferrite/internal/testkit/slow"
)

func (r *rig) firstPart() string {
	r.c1.recorder.flush()
	return r.c1.recorder.files.parts["n"][0].path(r.c1.cfg.Dir)
}

func TestScriptreplayReadsARecording(t *testing.T) {
	slow.Test(t, "it needs scriptreplay")
	r := newRig(t)
	r.print("one\xff")
	r.Event(bmc.LineEvent{Kind: bmc.LineGap, Reason: "noise"})
	r.print("two")
	part := r.firstPart()
	out, err := exec.Command("scriptreplay", "-T", part+".tim", "-O", part+".log").CombinedOutput()
	require.NoError(t, err, string(out))
	assert.Contains(t, string(out), "one\xff\r\n[ferrite: output may be missing here: noise]\r\ntwo")
}

func TestFullDiskStopsOnlyTheRecording(t *testing.T) {
	r := newRig(t)
	v := r.attach(r.c1, "ann")
	r.print("one\n")
	file := r.firstPart() + ".log"
	r.full.Store(true)
	r.print("two\n")
	assert.Regexp(t, `^one\n.* 4 bytes were not recorded.*\n$`, r.log())
	r.full.Store(false)

	require.NoError(t, os.Rename(file, file+".away"))
	require.NoError(t, os.Mkdir(file, 0o700)) // the next write fails
	r.print("three\n")
	r.c1.recorder.flush()
	require.NoError(t, os.Remove(file))
	require.NoError(t, os.Rename(file+".away", file))
	r.print("four\n")
	assert.Regexp(t, `^one\n.* 10 bytes were not recorded.*\nfour\n$`, r.log())
	assert.Contains(t, r.next(v), "one\ntwo\nthree\nfour\n")
	assert.EqualValues(t, 10, r.c1.Stats().Unrecorded)

	require.NoError(t, os.RemoveAll(filepath.Dir(file)))
	r.print("five\n")
	assert.Equal(t, "five\n", r.log())
	r.n.CreatedAt = time.Now().Add(time.Hour)
	assert.Empty(t, r.log(), "a new node does not inherit the recording of its UUID")
}

func TestRecordingsAreBoundedAcrossRestarts(t *testing.T) {
	r := newRig(t)
	size := func(node string) (sum int64) {
		files, _ := filepath.Glob(filepath.Join(r.c1.cfg.Dir, node, "*"))
		for _, name := range files {
			info, err := os.Stat(name)
			require.NoError(t, err)
			sum += info.Size()
		}
		return sum
	}
	for _, node := range []string{"a", "b", "c", "d"} {
		s, all := r.service("c1", r.c1.cfg.Dir), ""
		s.recorder.files.nodeLimit = 600_000
		for i := range 20 {
			text := strings.Repeat(fmt.Sprintf("%4d\n", i), 10_000)
			s.recorder.add(node, stream.Record{Time: time.Now(), Data: []byte(text)})
			all += text
		}
		s.recorder.flush()
		records, err := s.recording(node, time.Time{})
		require.NoError(t, err)
		kept := string(stream.Raw(records))
		assert.True(t, len(kept) > 300_000 && strings.HasSuffix(all, kept))
		assert.LessOrEqual(t, size(node), int64(600_000))
		assert.LessOrEqual(t, size("*"), int64(1_000_000))
	}
	assert.NoDirExists(t, filepath.Join(r.c1.cfg.Dir, "a"))
}

// A damaged timing file loses no output.
func FuzzParsePart(f *testing.F) {
	for _, timing := range []string{"", "O 0.1 2\nO 0.2 4\n", "O 0.1 2\nO 0.", "O 0.1 99\n", "O x -1\n\x00\x00"} {
		f.Add(timing)
	}
	f.Fuzz(func(t *testing.T, timing string) {
		got := ""
		for _, r := range parsePart(time.Time{}, []byte("header\nabcdef"), timing) {
			got += string(r.Data) + r.Marker
		}
		assert.Equal(t, "abcdef", got)
	})
}
