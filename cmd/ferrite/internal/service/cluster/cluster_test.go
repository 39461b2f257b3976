// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"ferrite/client"
	"ferrite/cmd/ferrite/internal/cli/cmdutil"
)

// Each change, including an eviction, is printed as one line.
func TestMemberChanges(t *testing.T) {
	known := map[string]string{}
	s := &client.Cluster{Members: []client.Member{{Name: "c1", State: "alive", Role: "leader", Nodes: 2}, {Name: "c2", State: "alive", Role: "voter", Nodes: 1}}}
	memberChanges(io.Discard, s, known)
	var out bytes.Buffer
	s.Members = []client.Member{{Name: "c1", State: "alive", Role: "leader", Nodes: 3}}
	memberChanges(&out, s, known)
	memberChanges(&out, s, known)
	lines := strings.Split(strings.TrimSpace(out.String()), "\n")
	if len(lines) != 2 || !strings.HasSuffix(lines[0], "c1  alive, leader, 2 nodes -> alive, leader, 3 nodes") || !strings.HasSuffix(lines[1], "c2  alive, voter, 1 node -> no member") {
		t.Errorf("%q", lines)
	}
}

// If the named conductor goes away, the members that it listed are asked.
func TestAnyConductorWillDo(t *testing.T) {
	var members []client.Member
	for _, name := range []string{"c1", "c2"} {
		s := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_ = json.NewEncoder(w).Encode(client.Cluster{Conductor: name, Members: members})
		}))
		members = append(members, client.Member{Name: name, API: "http://" + s.Listener.Addr().String()})
		s.Start()
		defer s.Close()
	}
	w := newClusterClient(&cmdutil.API{URL: members[0].API})
	if s, err := w.status(t.Context()); err != nil || s.Conductor != "c1" {
		t.Fatal(s, err)
	}
	w.urls[0] = "http://127.0.0.1:1" // nothing listens there
	if s, err := w.status(t.Context()); err != nil || s.Conductor != "c2" {
		t.Fatal(s, err)
	}
}

func TestWaitSaysWhyAConductorIsStarting(t *testing.T) {
	s := &client.Cluster{Members: []client.Member{{Name: "c1", State: "starting"}}, Advice: "no quorum: c1 waits for 2 more"}
	assert.Equal(t, "c1 is starting; no quorum: c1 waits for 2 more", withQuorumAdvice(lacking(s, nil), s, normalStart))
	assert.Equal(t, "c1 is starting", withQuorumAdvice(lacking(s, nil), s, 0))
}

func TestWhatAWaitLacks(t *testing.T) {
	var members []client.Member
	for _, name := range []string{"c1", "c2", "c3"} {
		members = append(members, client.Member{Name: name, State: "alive", Role: "voter"})
	}
	s := &client.Cluster{Quorum: true, Members: members, Advice: "no quorum: start c3"}
	for _, row := range []struct {
		change func(m *client.Member)
		want   string
	}{
		{func(m *client.Member) { m.State = "gone" }, "c2 is gone: start it"},
		{func(m *client.Member) { m.State = "starting" }, "c2 is starting"},
		{func(m *client.Member) { m.State = "draining" }, "c2 is draining: a restart ends that"},
		{func(m *client.Member) { m.State, m.Role = "alive", "joining" }, "c2 is not in the log yet"},
		{func(m *client.Member) { m.Role, m.Lag = "voter", 5000 }, "c2 is catching up with the log"},
		{func(m *client.Member) { m.Lag, m.Problem = 0, "its certificate has ended" }, "c2 does not answer for its log: its certificate has ended"},
	} {
		row.change(&s.Members[1])
		if got := lacking(s, []string{"c2"}); !strings.HasPrefix(got, row.want) || lacking(s, nil) != got || lacking(s, []string{"c1", "c3"}) != "" {
			t.Errorf("wanted %q of c2 alone, found %q", row.want, got)
		}
	}
	s.Members[1].Problem = ""
	if s.Quorum = false; lacking(s, nil) != s.Advice || lacking(s, []string{"c2"}) != "" {
		t.Errorf("without quorum: %q", lacking(s, nil))
	}
}
