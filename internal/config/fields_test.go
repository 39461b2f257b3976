// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"reflect"
	"testing"
	"time"
)

// part is a Config as parts of a conductor have them, with a part of its own.
type part struct {
	Name    string        `setting:"name"`
	Clean   bool          `setting:"automated_clean"`
	Held    int64         `setting:"api.max_held_mb*MB"`
	Free    uint64        `setting:"disk_min_free_mb*MB"`
	Rate    float64       `setting:"ipmi.rate"`
	Retry   time.Duration `setting:"node_locked_retry_attempts*node_locked_retry_interval"`
	Topics  []string      `setting:"versioned_notifications_topics"`
	Waiting struct {
		Most int `setting:"max_waiting_requests"`
	}
	Other int
	under struct{ n int }
}

func TestFieldsHoldTheSettingsThatTheyName(t *testing.T) {
	got := part{Other: 7, under: struct{ n int }{8}}
	mustLoad(t, []string{
		"--name=c1", "--automated-clean=false", "--api-max-held-mb=3", "--disk-min-free-mb=5", "--ipmi-rate=9", "--node-locked-retry-attempts=4",
		"--node-locked-retry-interval=500ms", "--versioned-notifications-topics=a,b", "--max-waiting-requests=11",
	}, nil, "").Fill(&got)
	want := part{Name: "c1", Held: 3 << 20, Free: 5 << 20, Rate: 9, Retry: 2 * time.Second, Topics: []string{"a", "b"}, Other: 7, under: struct{ n int }{8}}
	want.Waiting.Most = 11
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

// TestDefaultsAreNobodysToChange: a caller that modifies a default list changes only its own copy.
func TestDefaultsAreNobodysToChange(t *testing.T) {
	Defaults(part{}).Topics[0] = "mine"
	if b := Defaults(part{}); b.Topics[0] != "ironic_versioned_notifications" || !b.Clean || b.Waiting.Most == 0 {
		t.Errorf("%+v", b)
	}
}

// TestZeroIsKeptWhereItMeansSomething: ipmi.rate 0 is no limit, max_waiting_requests 0 is invalid.
func TestZeroIsKeptWhereItMeansSomething(t *testing.T) {
	p := Complete(part{Held: 1})
	if p.Waiting.Most != Defaults(part{}).Waiting.Most || p.Held != 1 || p.Rate != 0 || p.Retry != 0 || p.Free != 0 || p.Clean || p.Name != "" || p.Topics != nil {
		t.Errorf("%+v", p)
	}
}

func TestReloadedTakesWhatMayChange(t *testing.T) {
	next := part{Name: "other", Clean: true, Held: 5, Free: 6, Rate: 7, Retry: 8, Topics: []string{"new"}, Other: 9}
	next.Waiting.Most = 10
	want := part{Name: "c1", Clean: true, Held: 5, Retry: 8, Topics: []string{"new"}, Other: 1}
	want.Waiting.Most = 10
	if got := Reloaded(part{Name: "c1", Other: 1}, next); !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}

func TestAFieldThatNamesNoSettingPanics(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("a misspelt setting was passed over")
		}
	}()
	Defaults(struct {
		Most int `setting:"max_wating_requests"`
	}{})
}
