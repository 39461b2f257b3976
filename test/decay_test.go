// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package test

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/testkit/testwait"
	"ferrite/persistence/datadir"
	"ferrite/persistence/harm"
)

// These tests damage the folder of a running conductor at random. DECAY_CASES sets the number of cases, and DECAY_SEED their choice.

var decayArgs = []string{"--scrub-interval", "1s", "--scrub-rate-mb", "200"}

func decayCases(t *testing.T, few int) (cases int, rng *rand.Rand) {
	cases, err := strconv.Atoi(cmp.Or(os.Getenv("DECAY_CASES"), strconv.Itoa(few)))
	require.NoError(t, err)
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("DECAY_SEED"), "1"), 10, 64)
	require.NoError(t, err)
	return cases, rand.New(rand.NewPCG(seed, 37))
}

// decay is a cluster, or a lone conductor, with records that never change and writers that never rest.
type decay struct {
	*ensemble
	rng     *rand.Rand
	crew    *crew
	picture string // of the records that never change
	counts  map[string]int
}

const decayNodes, decayDrives = 40, 4

func newDecay(e *ensemble, rng *rand.Rand, counts map[string]int) *decay {
	d := &decay{ensemble: e, rng: rng, counts: counts}
	text := func(bytes int) string {
		b := make([]byte, bytes)
		for i := range b {
			b[i] = byte(rng.Uint32())
		}
		return base64.StdEncoding.EncodeToString(b)
	}
	for i := range decayNodes {
		n := map[string]any{"driver": "fake-hardware", "resource_class": "kept", "extra": map[string]any{"text": text(100 + 60*i)}} // in tables and in value logs
		if i < decayDrives {
			n["instance_info"] = map[string]any{"configdrive": text(200_000)}
		}
		uuid := e.must(http.StatusCreated, "POST", "/v1/nodes", n)["uuid"]
		for p := range 3 {
			e.must(http.StatusCreated, "POST", "/v1/ports", map[string]any{"node_uuid": uuid, "address": fmt.Sprintf("52:54:00:00:%02x:%02x", i, p), "extra": map[string]any{"text": text(300)}})
		}
	}
	var ok bool
	d.picture, ok = d.look(e.all[0])
	require.True(e.t, ok)
	d.crew = newCrew(e, 1)
	return d
}

// look returns a hash of the records that never change, as one conductor has them, and whether it has answered.
func (d *decay) look(s *site) (string, bool) {
	sum := sha256.New()
	for _, path := range []string{"/v1/nodes?resource_class=kept&fields=uuid,extra", "/v1/ports?fields=uuid,address,extra"} {
		code, doc, _, err := d.do(s, "GET", path, nil, nil)
		if err != nil || code != http.StatusOK {
			return "", false
		}
		for _, list := range doc {
			for _, x := range list.([]any) {
				delete(x.(map[string]any), "links")
			}
		}
		require.NoError(d.t, json.NewEncoder(sum).Encode(doc))
	}
	return fmt.Sprintf("%x", sum.Sum(nil)), true
}

var numbered = regexp.MustCompile(`[0-9][-0-9a-f]*`)

// files returns the files of a folder by their kind, which is the path without its numbers.
func (d *decay) files(s *site) map[string][]string {
	kinds := map[string][]string{}
	_ = filepath.WalkDir(s.dir, func(path string, e fs.DirEntry, err error) error {
		if rel, _ := filepath.Rel(s.dir, path); err == nil && e.Type().IsRegular() && !strings.Contains(rel, ".tmp") && !strings.HasSuffix(rel, ".damaged") {
			kind := numbered.ReplaceAllString(rel, "N")
			kinds[kind] = append(kinds[kind], path)
		}
		return nil
	})
	return kinds
}

// prepare gives a folder a snapshot and a table, if a repair has left it without.
func (d *decay) prepare(s *site) {
	if d.files(s)["snapshots/N/state.bin"] == nil {
		must(d.t, "", "compact", "--api", s.api)
	}
	if d.files(s)["state-N/N.sst"] == nil {
		s.ends()
		s.start()
	}
	d.crew.more(5)
}

// largeFiles hold nearly all of the data, and are chosen three times as often.
var largeFiles = []string{".sst", ".vlog", ".mem", ".wal", ".bin"}

// strike damages a file. In one case of four the conductor is killed before it can notice, unless only a running one can replace the file.
func (d *decay) strike(s *site) (what string) {
	for {
		files := d.files(s)
		kinds := slices.Sorted(maps.Keys(files))
		large := slices.DeleteFunc(slices.Clone(kinds), func(kind string) bool { return !slices.Contains(largeFiles, filepath.Ext(kind)) })
		kinds = slices.Concat(kinds, large, large)
		kind := kinds[d.rng.IntN(len(kinds))]
		what, err := harm.Try(files[kind][d.rng.IntN(len(files[kind]))], harm.All[d.rng.IntN(len(harm.All))], d.rng)
		if err != nil { // the conductor has just deleted it
			continue
		}
		d.counts["of "+kind]++
		if d.rng.IntN(4) == 0 && (strings.Contains(kind, "/") || kind == "CURRENT") {
			s.p.kill()
			s.launch()
			return kind + ": " + what + ", then killed"
		}
		return kind + ": " + what
	}
}

var scrubTime = regexp.MustCompile(`(?m)^\w*conductor_scrub_last_time_seconds\S* (\S+)$`)

// scrubbed returns when a conductor has last found its folder sound; 0 = it has not, or it does not answer.
func (d *decay) scrubbed(s *site) float64 {
	r, err := d.http.Get(s.api + "/metrics")
	if err != nil {
		return 0
	}
	defer r.Body.Close()
	text, _ := io.ReadAll(r.Body)
	var at float64
	if m := scrubTime.FindSubmatch(text); m != nil {
		at, _ = strconv.ParseFloat(string(m[1]), 64)
	}
	return at
}

// recovers waits until a whole scrub after the damage has found the folder sound, or the process has ended. No answer may be wrong
// meanwhile.
func (d *decay) recovers(s *site, what string) bool {
	d.t.Helper()
	since, scrubs := float64(time.Now().UnixMilli())/1000, 0
	done := testwait.Poll(patience, func() bool {
		if got, answered := d.look(s); answered {
			require.Equal(d.t, d.picture, got, "other data after %s", what)
		}
		if at := d.scrubbed(s); at > since {
			since, scrubs = at, scrubs+1
		}
		if !s.runs() && strings.Contains(what, " cut at ") && strings.Contains(s.p.out.String(), "SIGBUS") {
			d.counts["cut during a write, and started again"]++ // as systemd would
			s.launch()
		}
		return scrubs == 2 || !s.runs()
	})
	require.True(d.t, done, "%s has not recovered from %s", s.name(), what)
	return s.runs()
}

// intact requires that a conductor has all that was acknowledged, also in a backup, and that nothing of a repair is left.
func (d *decay) intact(s *site, what string, keyFile string) {
	d.t.Helper()
	got, _ := d.look(s)
	require.Equal(d.t, d.picture, got, what)
	x := d.crew.all[0]
	acked := x.acked.Load()
	value, _ := d.confirmed(s, x.name)["extra"].(map[string]any)["value"].(float64)
	require.GreaterOrEqual(d.t, int64(value), acked, what)
	file := filepath.Join(d.t.TempDir(), "backup")
	must(d.t, fmt.Sprintf("%d nodes, %d ports", decayNodes+1, 3*decayNodes), "backup", "--api", s.api, file)
	must(d.t, fmt.Sprint(decayDrives, " large values"), "verify", file, "--cluster-key-file", keyFile)
	require.NoError(d.t, os.Remove(file))
	require.NoFileExists(d.t, datadir.Folder(s.dir).RepairFile(), what)
	require.NoDirExists(d.t, datadir.Folder(s.dir).Aside(), what)
}

// count notes how a conductor has dealt with a case, by what it has logged since.
func (d *decay) count(logged, what string) {
	how := "needed no repair"
	switch {
	case strings.Contains(logged, "copied from the other conductors"):
		how = "copied from peers"
	case strings.Contains(logged, "rebuilt from the snapshot"):
		how = "rebuilt from its own log"
	case strings.Contains(logged, "replaced by a good copy"):
		how = "replaced while running"
	}
	d.counts[how]++
	d.t.Logf("%s: %s", what, how)
}

// loggedSince returns a function that gives what a site's processes log from now on.
func loggedSince(s *site) func() string {
	p, from := s.p, len(s.p.out.String())
	return func() string {
		if s.p != p {
			return s.p.out.String()
		}
		return p.out.String()[from:]
	}
}

func TestClusterRepairsRandomDamage(t *testing.T) { // L8, L9
	t.Parallel()
	cases, rng := decayCases(t, 4)
	d := newDecay(newEnsemble(t, 3, decayArgs...), rng, map[string]int{})
	for range cases {
		s := d.all[rng.IntN(len(d.all))]
		d.prepare(s)
		d.whole()
		logged := loggedSince(s)
		what := d.strike(s)
		require.True(t, d.recovers(s, what), "%s has ended after %s", s.name(), what)
		d.whole()
		d.intact(s, what, d.key)
		d.count(logged(), what)
	}
	d.crew.end()
	d.crew.kept()
	t.Logf("%d cases: %v", cases, d.counts)
}

func TestALoneConductorRepairsRandomDamageOrStops(t *testing.T) { // L8, L9
	t.Parallel()
	cases, rng := decayCases(t, 4)
	counts := map[string]int{}
	var d *decay
	for range cases {
		if d == nil {
			e := prepared(t, 0)
			e.all = []*site{newSite(t, append([]string{"--name", "c1"}, decayArgs...)...)}
			d = newDecay(e, rng, counts)
		}
		s := d.all[0]
		d.prepare(s)
		logged := loggedSince(s)
		what := d.strike(s)
		if d.recovers(s, what) {
			d.intact(s, what, filepath.Join(s.dir, "cluster.key"))
			d.count(logged(), what)
			continue
		}
		require.Contains(t, what, "then killed", "a running conductor has a sound state or a sound log")
		require.Equal(t, 1, s.p.exit(), what)
		require.Contains(t, s.p.out.String(), "restore the newest backup", what)
		t.Logf("%s: stopped", what)
		counts["stopped"]++
		d.crew.end()
		d = nil
	}
	t.Logf("%d cases: %v", cases, counts)
}
