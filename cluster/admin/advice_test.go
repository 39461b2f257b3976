// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"ferrite/cluster"
	"ferrite/cluster/routing"
	"ferrite/httpapi"
)

func TestSurvival(t *testing.T) { // L5
	for _, c := range []struct {
		quorum                    bool
		voters, answering, others []string
		want                      string
		mute                      []string
	}{
		{true, []string{"a"}, []string{"a"}, []string{"b"}, "survives the loss of b (no vote), but not of a, the only voter; with a third conductor it survives the loss of any one", nil},
		{false, []string{"a"}, nil, []string{"b"}, "no quorum: changes are refused until a is there, the only voter; start it, or check the port of gossip_listen if it runs, and only if it is permanently lost see \"ferrite cluster recover --help\"", nil},
		{true, []string{"a", "b", "c"}, []string{"a", "b"}, nil, "survives the loss of no further voter while c is missing: start it, or add another conductor, which takes over its vote", nil},
		{true, []string{"a", "b", "c", "d", "e"}, []string{"b", "d", "e"}, nil, "survives the loss of no further voter while a and c are missing: start them, or add other conductors, which take over their votes", nil},
		{true, []string{"a", "b"}, []string{"a", "b"}, nil, "survives the loss of no voter: 2 of 2 are needed; add another conductor", nil},
		{true, []string{"a", "b", "c", "d", "e"}, []string{"a", "b", "c", "d", "e"}, nil, "survives the loss of any 2 of the voters a, b, c, d and e", nil},
		{false, []string{"a", "b", "c"}, []string{"b"}, nil, "no quorum: changes are refused until 2 of the voters a, b and c are there, now b; start the missing ones, or check the port of gossip_listen if they run, and only if they are permanently lost see \"ferrite cluster recover --help\"", nil},
		{true, []string{"a", "b", "c"}, []string{"a"}, nil, "survives the loss of no further voter: b and c run, but cannot be contacted, see the problem", []string{"b", "c"}},
		{false, []string{"a", "b", "c"}, []string{"a"}, nil, "no quorum: changes are refused until 2 of the voters a, b and c answer, now a; b runs, but cannot be contacted: see the problem", []string{"b"}},
	} {
		if got := survival(c.quorum, c.voters, c.answering, c.others, c.mute); got != c.want {
			t.Errorf("%v: %q, wanted %q", c.voters, got, c.want)
		}
	}
}

func TestVotersThatRunNeedNoStartAndNoRecovery(t *testing.T) {
	all := []string{"a", "b", "c"}
	for _, advice := range []string{
		survival(false, all, all, nil, nil),
		survival(false, all, all[:2], nil, nil),
		survival(false, all[:1], all[:1], all[1:2], nil),
	} {
		assert.Contains(t, advice, "until a leader is elected")
		assert.NotRegexp(t, "start|recover", advice)
	}
}

func TestAVoterThatIsBehindDoesNotCount(t *testing.T) {
	five := []string{"a", "b", "c", "d", "e"}
	for _, c := range []struct {
		voters, answering, behind []string
		want                      string
	}{
		{five[:3], five[:3], nil, ""},
		{five[:3], five[:3], five[2:3], "survives the loss of no further voter until c has caught up with the log"},
		{five[:3], five[:2], five[1:2], "accepts no changes until b has caught up with the log"},
		{five, five, five[4:], "survives the loss of any 1 of the voters a, b, c, d and e, and of more once e has caught up with the log"},
		{five, five, five[3:], "survives the loss of no further voter until d and e have caught up with the log"},
	} {
		if got := catchingUp(c.voters, c.answering, c.behind); got != c.want {
			t.Errorf("%v: %q, wanted %q", c.behind, got, c.want)
		}
	}
	got := lagging([]httpapi.ClusterMember{{Name: "a", Lag: 3}, {Name: "b", Behind: true, Applied: 5, Lag: 700, SnapshotBytes: 8e6, SnapshotSentBytes: 2e6}})
	if want := "b is behind the log: it has 5 of 705 revisions, and has been sent 25% of a snapshot of 8.0 MB"; !slices.Equal(got, []string{want}) {
		t.Errorf("%q, wanted %q", got, want)
	}
}

// The member list explains why a group's nodes have no conductor.
func TestWhyNobodyLooksAfterNodes(t *testing.T) {
	v := cluster.NewView(1, []cluster.Member{{Name: "c1", Cordoned: true}, {Name: "c2", Cordoned: true}})
	got := thin(v, map[string]int{routing.Nobody(v, ""): 1, routing.Nobody(v, "rack7"): 3})
	want := []string{
		`no conductor manages 1 node: no conductor of conductor_group "" takes nodes now: c1 (cordoned) and c2 (cordoned)`,
		`no conductor manages 3 nodes: no living conductor serves conductor_group "rack7"`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q, wanted %q", got, want)
	}
}

// Certificates that expire on the same day share one line of the member list.
func TestMembersWhoseCertificatesEndAreNamed(t *testing.T) {
	now := time.Date(2028, 1, 1, 0, 0, 0, 0, time.UTC)
	member := func(name string, left time.Duration) httpapi.ClusterMember {
		at := now.Add(left)
		return httpapi.ClusterMember{Name: name, CertificateEnds: &at}
	}
	const day = 24 * time.Hour
	got := expiring([]httpapi.ClusterMember{member("c1", 9*day), member("c2", 9*day+time.Hour), member("c3", 40*day), member("c4", 29*day), {Name: "c5"}}, now)
	if len(got) != 2 || !strings.HasPrefix(got[0], "the certificate of c1 and c2 expires in 9 days, on 2028-01-10 00:00:00") || !strings.Contains(got[1], "c4") {
		t.Errorf("%q", got)
	}

	got = expiring([]httpapi.ClusterMember{member("c1", 0), member("c2", time.Hour)}, now.Add(80*time.Second))
	if len(got) != 2 || !strings.Contains(got[0], "c1 expired on 2028-01-01 00:00:00") || !strings.Contains(got[1], "c2 expires in 58m40s") {
		t.Errorf("%q", got)
	}
}

func TestAdviceNamesTheConductorThatGetsTheVote(t *testing.T) {
	abc := []string{"a", "b", "c"}
	for _, c := range []struct {
		voters, answering, ready []string
		want                     string
	}{
		{abc, abc[:2], []string{"d"}, "survives the loss of no further voter until d has a vote, which needs no action and takes about ten seconds"},
		{abc[:1], abc[:1], abc[1:], "survives the loss of no voter until b and c have votes, which needs no action and takes about ten seconds"},
		{abc[:1], abc[:1], abc[1:2], ""},
		{abc, abc, []string{"d"}, ""},
		{abc, abc[:2], nil, ""},
	} {
		if got := pendingVotes(c.voters, c.answering, c.ready); got != c.want {
			t.Errorf("%v: %q, wanted %q", c, got, c.want)
		}
	}
}
