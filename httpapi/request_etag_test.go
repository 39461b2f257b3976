// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package httpapi_test

import (
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"ferrite/httpapi"
	"ferrite/internal/testkit/testwait"
	"ferrite/node"
)

func setExtra(i int) string {
	return `[{"op":"add","path":"/extra/i","value":` + strconv.Itoa(i) + `}]`
}

func (w *world) tag(path string) string {
	w.t.Helper()
	return w.want(200, "GET", path, "").Header.Get("ETag")
}

func (w *world) awaitWatchers(count int) {
	w.t.Helper()
	if !testwait.Poll(testwait.Timeout, func() bool { return w.api.Stats().Watchers == count }) {
		w.t.Fatalf("%d watchers, wanted %d", w.api.Stats().Watchers, count)
	}
}

func TestETagsOfEveryResource(t *testing.T) {
	w, _ := withChassis(t)
	of := `"node_uuid":"` + w.create(`{"driver":"fake-hardware","name":"host"}`) + `"`
	w.want(202, "PUT", "/v1/nodes/host/states/power", `{"target":"power off"}`)
	for collection, body := range map[string]string{
		"nodes":             `"driver":"fake-hardware"`,
		"chassis":           ``,
		"ports":             of + `,"address":"52:54:00:00:00:01"`,
		"portgroups":        of,
		"volume/connectors": of + `,"type":"iqn","connector_id":"a"`,
		"volume/targets":    of + `,"volume_type":"iscsi","boot_index":0,"volume_id":"a"`,
		"allocations":       `"resource_class":"a"`,
		"deploy_templates":  `"name":"CUSTOM_A","steps":[{"interface":"raid","step":"a","args":{},"priority":1}]`,
		"runbooks":          `"name":"CUSTOM_A","steps":[{"interface":"raid","step":"a","args":{},"order":1}]`,
	} {
		one := "/v1/" + collection + "/" + w.want(201, "POST", "/v1/"+collection, "{"+body+"}").get("uuid").(string)
		list := "/v1/" + collection + "?fields=uuid,extra"
		tags := map[string]string{one: w.tag(one), list: w.tag(list)}
		for path, tag := range tags {
			if a := w.want(304, "GET", path, "", `If-None-Match: "x", `+tag); a.text != "" || a.Header.Get("ETag") != tag {
				t.Errorf("%s: 304 has ETag %s and body %q", path, a.Header.Get("ETag"), a.text)
			}
		}
		w.want(412, "PATCH", one, setExtra(1), "If-Match: W/"+tags[one])
		w.want(200, "PATCH", one, setExtra(1), `If-Match: "0", `+tags[one])
		for path, tag := range tags {
			w.want(200, "GET", path, "", "If-None-Match: "+tag)
		}
		w.want(412, "PATCH", one, setExtra(2), "If-Match: "+tags[one])
		w.want(412, "DELETE", one, "", "If-Match: "+tags[one])
		before := w.tag(list)
		w.want(204, "DELETE", one, "", "If-Match: "+w.tag(one))
		w.want(200, "GET", list, "", "If-None-Match: "+before)
		w.want(404, "DELETE", one, "", "If-Match: *")
	}
	w.want(304, "GET", "/v1/drivers", "", "If-None-Match: "+w.tag("/v1/drivers"))
	w.want(412, "POST", "/v1/chassis", "{}", `If-Match: "1"`)
}

// movingOwner gives all nodes to the conductor with the number of the placement.
type movingOwner struct {
	members
	placement atomic.Uint64
}

func (m *movingOwner) OwnerOf(*node.Node) string {
	return "c" + strconv.FormatUint(m.placement.Load(), 10)
}

func (m *movingOwner) use(c *httpapi.Config) { c.Members, c.Placement = m, m.placement.Load }

func TestETagAndCacheFollowWhatIsNoOuterChange(t *testing.T) { // P7
	var owner movingOwner
	w := newWorld(t, owner.use)
	id := w.create(`{"driver":"fake-hardware"}`)
	const list = "/v1/nodes/detail"
	tag := w.tag(list)
	owner.placement.Add(1)
	if a := w.want(200, "GET", list, "", "If-None-Match: "+tag); !strings.Contains(a.text, `"conductor":"c1"`) {
		t.Errorf("after a takeover: %s", a.text)
	}
	w.at("1.50").want(200, "GET", list, "", "If-None-Match: "+w.tag(list))
	tags := map[string]string{list: w.tag(list), "/v1/nodes/" + id: w.tag("/v1/nodes/" + id)}
	n, _ := w.store.Node(id)
	n = n.Clone()
	n.Intent = &node.Intent{Owner: node.Owner{Name: "c1"}}
	w.rewrite(n)
	for path, tag := range tags {
		if a := w.want(200, "GET", path, "", "If-None-Match: "+tag); !strings.Contains(a.text, `"reservation":"c1"`) {
			t.Errorf("%s: %s", path, a.text)
		}
	}
}

func TestPreferWait(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		w := newWorld(t, func(c *httpapi.Config) { c.Limits.Working = 1 }) // waiting requests must not hold it
		w.create(`{"driver":"fake-hardware","name":"a"}`)
		w.create(`{"driver":"fake-hardware","name":"b"}`)
		poll := func(path string, headers ...string) <-chan answer {
			done := make(chan answer, 1)
			go func() { done <- w.do("GET", path, "", append(headers, "Prefer: respond-async, wait=999999")...) }()
			return done
		}
		old := "If-None-Match: " + w.tag("/v1/nodes/a")
		polls := []<-chan answer{poll("/v1/nodes/a", old), poll("/v1/nodes/a"), poll("/v1/nodes/detail?limit=1")}
		w.awaitWatchers(len(polls))
		w.want(200, "PATCH", "/v1/nodes/b", setExtra(1))
		began := time.Now()
		w.want(304, "GET", "/v1/nodes/a", "", old, "Prefer: wait=1")
		if took := time.Since(began); took != time.Second {
			t.Errorf("wait=1 took %s", took)
		}
		w.awaitWatchers(len(polls))
		w.want(200, "PATCH", "/v1/nodes/a", setExtra(2))
		for i, done := range append(polls, poll("/v1/nodes/a", old)) {
			select {
			case a := <-done:
				if !strings.Contains(a.text, `{"i":2}`) || a.Header.Get("Preference-Applied") != "wait=60" {
					t.Errorf("poll %d: %v %s", i, a.Header, a.text)
				}
			case <-time.After(45 * time.Second):
				t.Fatalf("the change did not wake poll %d", i)
			}
		}
		for path, prefer := range map[string]string{"/v1/nodes/a/management/boot_device": "wait=60", "/v1/nodes/a": "wait=-1", "/v1": "wait=60"} {
			if got := w.want(200, "GET", path, "", "Prefer: "+prefer).Header.Get("Preference-Applied"); got != "" {
				t.Errorf("%s with %s: applied %s", path, prefer, got)
			}
		}
		done := poll("/v1/nodes/a")
		w.awaitWatchers(1)
		w.want(204, "DELETE", "/v1/nodes/a", "")
		if a := <-done; a.StatusCode != 404 {
			t.Errorf("after the deletion: %d", a.StatusCode)
		}
	})
}

func TestALongPollIsNotObservedAsSlow(t *testing.T) {
	onFakeClock(t, func(t *testing.T) {
		times := make(chan time.Duration, 2)
		w := newWorld(t, func(c *httpapi.Config) { c.Observe = func(_ string, _ int, took time.Duration) { times <- took } })

		w.want(200, "GET", "/v1/nodes", "", "Prefer: wait=5")
		w.want(200, "GET", "/v1/nodes", "")
		if poll, next := <-times, <-times; poll != 0 || next != 0 {
			t.Errorf("the poll took %s, and the next request %s", poll, next)
		}
	})
}
