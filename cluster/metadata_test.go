// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/memberlist"
	"pgregory.net/rapid"

	"ferrite/persistence/clusterversion"
)

func TestMetadataComesBackAsEncoded(t *testing.T) {
	x := Member{Name: "c1", Incarnation: 1<<63 + 1, Group: "rack 7", Draining: true, Cut: true, Expect: 3, API: "http://h:6385", Raft: "h:6386", Remote: "h:6387", NATS: "h:6222", Version: "0.1", Cluster: "ab"}
	b, overflow, err := encode(x)
	if err != nil || overflow != nil {
		t.Fatal(overflow, err)
	}
	if got, err := decode(b, "c1"); err != nil || got != (metadata{Member: x, Recent: true, Knows: clusterversion.Newest}) {
		t.Errorf("%v\n got %+v\nwant %+v", err, got, x)
	}
	for _, meta := range []string{"", "{}", "null", "[]", `{"n":"c2"}`, `{"n":"c1","i":-1}`, `{"n":"c1"}x`} {
		if got, err := decode([]byte(meta), "c1"); err == nil {
			t.Errorf("%s was taken for %+v", meta, got)
		}
	}
	x.Group = strings.Repeat("x", memberlist.MetaMaxSize)
	if b, _, err := encode(x); err == nil || !strings.Contains(err.Error(), "the conductor_group (512)") {
		t.Errorf("%d bytes would go by gossip, %v", len(b), err)
	}
}

// first is the part of a member's metadata that the first version reads.
type first struct {
	Name        string `json:"n"`
	Incarnation uint64 `json:"i"`
	Group       string `json:"g"`
	Draining    bool   `json:"d"`
	Cordoned    bool   `json:"c"`
	Kept        string `json:"k"`
	Cut         bool   `json:"x"`
	Raft        string `json:"r"`
	Remote      string `json:"m"`
	NATS        string `json:"b"`
	Cluster     string `json:"z"`
}

// For any field sizes, all later metadata of a member that may start fits in 512 bytes and an overflow. The first version, which reads no
// overflows, gets all that it needs, even a cordon if there are few conductors with names and groups of usual lengths.
func TestWhateverTheSizesAllIsHeard(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := func(what string, least, most int) string {
			return rapid.StringMatching(fmt.Sprintf(`[a-z0-9.-]{%d,%d}`, least, most)).Draw(t, what)
		}
		host := rapid.SampledFrom([]string{"10.200.130.141", "[2001:db8::aaaa:bbbb:cccc]", "conductor-7.rack-12.example.org"}).Draw(t, "host")
		x := Member{
			Name: text("name", 1, 30), Incarnation: rapid.Uint64Min(1).Draw(t, "incarnation"), Group: text("group", 0, 255), Expect: 3, Joining: true, Fresh: true,
			API: "https://" + host + ":6385", Raft: host + ":6386", Remote: host + ":6387", Version: text("version", 0, 60), Keys: text("keys", 0, 40),
			Drivers: text("drivers", 0, 20),
		}
		others := rapid.IntRange(0, 100).Draw(t, "others")
		if err := fits(x); err != nil {
			if len(x.Group)+len(x.Name) < 140 || host[0] == '1' && len(x.Name) <= 12 {
				t.Fatalf("a name of %d and a group of %d bytes have no room: %v", len(x.Name), len(x.Group), err)
			}
			return
		}
		ms := []Member{x}
		for i := range others {
			ms = append(ms, Member{Name: fmt.Sprintf("%s-%d", x.Name, i), Group: x.Group})
		}
		x.Joining, x.Fresh, x.NATS, x.Cluster = false, false, host+":6222", "01234567"
		x.Kept, x.Cordoned, x.Cut, x.Full = NewView(1, ms).Hold(x.Name, 1<<40), true, true, true
		meta, overflow, err := encode(x)
		if err != nil || len(meta) > memberlist.MetaMaxSize {
			t.Fatalf("%d bytes, %v", len(meta), err)
		}
		w, err := decode(meta, x.Name)
		if got := w.with(overflow); err != nil || got != x {
			t.Fatalf("%v\n got %+v\nwant %+v", err, got, x)
		}
		if got := w.with(nil).Incomplete; got != (overflow != nil) {
			t.Fatalf("before an overflow of %d bytes has arrived, Incomplete is %v", len(overflow), got)
		}
		var f first
		if err := json.Unmarshal(meta, &f); err != nil {
			t.Fatal(err)
		}
		want := first{x.Name, x.Incarnation, x.Group, false, true, x.Kept, true, x.Raft, x.Remote, x.NATS, x.Cluster}
		if others > 8 || len(x.Group) > 32 {
			want.Kept = f.Kept // it is announced by Update
		}
		if f != want {
			t.Fatalf("the first version hears\n%+v, wanted\n%+v", f, want)
		}
	})
}

// FuzzMetadata: for any metadata, a member is left out or has the name that gossip knows it by, and a view with it finds an owner among
// those that may own.
func FuzzMetadata(f *testing.F) {
	b, _, _ := encode(Member{Name: "c1", Incarnation: 7, Group: "g", API: "http://h:6385", Raft: "h:6386"})
	f.Add(b, "c1", "g")
	for _, s := range []string{"", "null", `{"n":"c1","d":true}`, `{"n":"c1","e":-1,"j":true}`, `{"n":"c1","i":18446744073709551616}`, `{"N":"c1","n":"\ud800"}`} {
		f.Add([]byte(s), "c1", "")
	}
	f.Fuzz(func(t *testing.T, meta []byte, name, group string) {
		w, err := decode(meta, name)
		if err != nil {
			return
		}
		x := w.Member
		if x.Name != name {
			t.Fatalf("%q says it is %q", name, x.Name)
		}
		if again, overflow, err := encode(x); err == nil {
			if y, err := decode(again, name); err != nil || y.with(overflow) != x {
				t.Errorf("%+v comes back as %+v, %v", x, y, err)
			}
		}
		other := Member{Name: name + "'", Group: group}
		owner, ok := NewView(1, []Member{x, other}).Owner("10.0.0.1", group)
		if !ok || owner.Group != group || owner != other && (x.Draining || x.Joining || x.Cordoned) {
			t.Errorf("of %+v and %+v the owner is %+v, %v", x, other, owner, ok)
		}
	})
}

func TestOnlyReleasesBeforeThePreviousOneAreOutdated(t *testing.T) { // L1
	own, _, err := encode(Member{Name: "c1", Incarnation: 1})
	if err != nil || !strings.Contains(string(own), `"h":true`) {
		t.Errorf("release 0.6.0 would call %s outdated: %v", own, err)
	}
	for meta, outdated := range map[string]bool{
		`{"n":"c1","i":1,"v":"0.2.0~dev"}`:                    true,
		`{"n":"c1","i":1,"h":true,"v":"0.4.0~dev"}`:           true,
		`{"n":"c1","i":1,"h":true,"v":"0.5.0~dev","dr":"AQ"}`: true,
		`{"n":"c1","i":1,"h":true,"v":"0.6.0~dev","cv":4}`:    true,
		`{"n":"c1","i":1,"h":true,"v":"0.7.0~dev","cv":5}`:    true,
		`{"n":"c1","i":1,"h":true,"v":"0.8.0~dev","cv":6}`:    true,
		`{"n":"c1","i":1,"h":true,"v":"0.9.0~dev","cv":7}`:    true,
		`{"n":"c1","i":1,"h":true,"v":"0.10.0~dev","cv":8}`:   false,
		string(own): false,
	} {
		w, err := decode([]byte(meta), "c1")
		if err != nil {
			t.Fatal(err)
		}
		v := NewView(1, []Member{w.with(nil)})
		if _, owns := v.Owner("key", ""); v.IsOutdated("c1") != outdated || owns == outdated {
			t.Errorf("%s gives the view %+v", meta, v)
		}
	}
}
