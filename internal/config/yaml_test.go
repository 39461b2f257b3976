// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package config

import (
	"strings"
	"testing"
	"time"
)

// TestTextStaysAsItIsWritten: YAML's implicit numbers, dates and booleans do not apply to text.
func TestTextStaysAsItIsWritten(t *testing.T) {
	for written, want := range map[string]string{
		"0042": "0042", "1.10": "1.10", "0x1F": "0x1F", "01234567": "01234567", "0012345678": "0012345678", "1e3": "1e3", "12345678901234567890123": "12345678901234567890123",
		"2026-12-18": "2026-12-18", "1_000": "1_000", ".5": ".5", "+7": "+7", "yes": "yes", "True": "True", "0o17": "0o17", "12:30": "12:30", ".inf": ".inf", "=": "=",
		"~": "", "": "", "null": "", `"~"`: "~", `'null'`: "null", `"0042"`: "0042", "'it''s'": "it's", "!!str 007": "007", "a#b": "a#b", "plain # why": "plain",
	} {
		for _, key := range []string{"nova.password", "name", "default_resource_class", "nova.region_name"} {
			if got := mustLoad(t, nil, nil, key+": "+written+"\n").String(key); got != want {
				t.Errorf("%s: %s is read as %q, wanted %q", key, written, got, want)
			}
		}
	}
	got := mustLoad(t, nil, nil, "versioned_notifications_topics: [0042, 1.10, 2026-12-18, ~, 'a b']\nnova.valid_interfaces: 007\n")
	if list := strings.Join(got.Strings("versioned_notifications_topics"), "|"); list != "0042|1.10|2026-12-18|a b" {
		t.Errorf("a list is read as %s", list)
	}
	if list := strings.Join(got.Strings("nova.valid_interfaces"), "|"); list != "007" {
		t.Errorf("a list of one is read as %s", list)
	}
}

// TestBlanksOfAPassword: in quotes they belong to it; around a name, and in a variable, they are trimmed.
func TestBlanksOfAPassword(t *testing.T) {
	file := "name: ' c1 '\nnova.password: ' se cret '\n"
	if c := mustLoad(t, nil, nil, file); c.String("nova.password") != " se cret " || c.String("name") != "c1" {
		t.Errorf("the file's password is %q, its name %q", c.String("nova.password"), c.String("name"))
	}
	if got := mustLoad(t, nil, nil, "nova.password: |\n  secret\n").String("nova.password"); got != "secret" {
		t.Errorf("a line of its own: %q", got)
	}
	if got := mustLoad(t, nil, []string{"FERRITE_NOVA_PASSWORD=secret "}, "").String("nova.password"); got != "secret" {
		t.Errorf("the environment's password is %q", got)
	}
}

// TestNumbersInYAML: the forms that a numeric option accepts, and ambiguous ones.
func TestNumbersInYAML(t *testing.T) {
	for written, want := range map[string]int{"1000": 1000, "1_000": 1000, "0x10": 16, "0o17": 15, "+5": 5, "1e3": 1000, "9.0": 9, "007": 7, "08": 8, "'010'": 10} {
		if got := mustLoad(t, nil, nil, "api.max_limit: "+written+"\n").Int("api.max_limit"); got != want {
			t.Errorf("%s is %d, wanted %d", written, got, want)
		}
	}
	for _, key := range []string{"api.max_limit", "sync_power_state_interval"} {
		if _, err := load(t, nil, nil, "\n"+key+": 0060\n"); err == nil || !strings.Contains(err.Error(), "f.yaml, line 2: "+key+": is 0060, which YAML reads as the octal number 48") {
			t.Errorf("%s: 0060: %v", key, err)
		}
	}
	if got := mustLoad(t, nil, nil, "sync_power_state_interval: 1_000\n").Duration("sync_power_state_interval"); got != 1000*time.Second {
		t.Errorf("1_000 is %s", got)
	}
}

// TestWhatYAMLWouldSwallow: a password that starts with a YAML indicator, and content after the first document.
func TestWhatYAMLWouldSwallow(t *testing.T) {
	for text, want := range map[string]string{
		"nova.password: !secret hidden\n":                  "line 1: nova.password: begins with ! or &",
		"nova.password: &secret hidden\n":                  "line 1: nova.password: begins with ! or &",
		"name: a\n---\nlog_level: debug\n":                 "a second document begins here",
		"name: a\n\tb: c\n":                                "line 2: wanted YAML of keys and values: is indented with a tab",
		"log_level:\u00a0info\nname: a\n":                  "line 1: wanted YAML of keys and values: holds a no-break space",
		"```yaml\nname: a\n```\n":                          "line 1: wanted YAML of keys and values: ``` is of the page",
		"name: a\nnova: hidden\n":                          "line 2: nova is a group of settings: wanted them below it",
		"name: a: b\n":                                     "wants quotes",
		"name: @a\n":                                       "in quotes",
		"name=c1\n":                                        "line 1: wanted YAML of keys and values, like",
		"name: c1\njoin: [[a], b]\n":                       "line 2: join: item 1 is a list or a group",
		"host: a\nname: b\n":                               "line 2: name is given twice: it is in line 1 already",
		"conductor: {name: a}\nDEFAULT:\n  host: b\n":      "line 3: name is given twice: it is in line 1 already",
		"ipmi: &x {debug: true}\nvnc:\n  <<: *x\n  a: b\n": `unknown key "vnc.a"`,
	} {
		_, err := load(t, nil, nil, text)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v; wanted %q", text, err, want)
		}
		if err != nil && strings.Contains(err.Error(), "hidden") {
			t.Errorf("%q: the error tells the password: %v", text, err)
		}
	}
}

// A group whose settings are all comments is no error, and keys have no case.
func TestGroupsAndKeysAsPeopleLeaveThem(t *testing.T) {
	for _, text := range []string{"nova:\n  # region_name: x\nconductor:\nName: c1\n", "Conductor:\n  NAME: c1\n", "[default]\nHost = c1\n"} {
		if got := mustLoad(t, nil, nil, text).String("name"); got != "c1" {
			t.Errorf("%q: name is %q", text, got)
		}
	}
}

func TestWordsInCapitals(t *testing.T) {
	c := mustLoad(t, []string{"--log-format=JSON"}, []string{"FERRITE_NOTIFICATION_LEVEL=Info"}, "log_level: INFO\n")
	for key, want := range map[string]string{"log_format": "json", "notification_level": "info", "log_level": "info"} {
		if got := c.String(key); got != want {
			t.Errorf("%s is %q, wanted %q", key, got, want)
		}
	}
}
