// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package resource

import (
	"strings"
	"testing"
)

func TestStateIsThatOfTheSystemItself(t *testing.T) {
	var s Scanner
	for body, want := range map[string]string{
		"\xef\xbb\xbf" + `{ "PowerState" : "On", "Status": {"State":"Health", "Health": "OK"}}`:         "On/OK",
		`{"Oem":{"PowerState":"Off","Status":{"Health":"OK"}},"Name":"PowerState","x":"Off"}`:           "/",
		`{"PowerState":null,"a":"On","Status":["Health","OK"]}`:                                         "/",
		`{"a":[1,{}],"Status":{"Oem":{"Health":"OK"},"Health":"Critical"},"b":"\"","PowerState":"Off"}`: "Off/Critical",
	} {
		b := []byte(body)
		if power, health, err := s.State(b); err != nil || string(power)+"/"+string(health) != want {
			t.Errorf("%s: %s/%s, %v", body, power, health, err)
		}
		if _, _, err := s.State(b[:len(b)-1]); err == nil {
			t.Errorf("%s passes without its end", body)
		}
		if n := testing.AllocsPerRun(10, func() { s.State(b) }); n != 0 {
			t.Errorf("%s: %v allocations", body, n)
		}
	}
}

func TestOnlyPathsAreTaken(t *testing.T) {
	for uri, want := range map[string]string{
		"/a/b/": "/a/b/", "https://other.example/a?$skip=2#/x": "/a?$skip=2", "//other.example/a": "/a", "https://x//other.example/a": "/other.example/a",
		"/a b?c d": "/a%20b?c%20d", "/a\r\nHost: x": "", "a": "", "mailto:a": "", "/" + strings.Repeat("a", 3000): "",
	} {
		if got := Path(uri); got != want {
			t.Errorf("%.40q: %q, wanted %q", uri, got, want)
		}
	}
}

func TestErrorText(t *testing.T) {
	for body, want := range map[string]string{
		`<html>`: "HTTP GET /a returned code 500. Base.1.0.GeneralError: unknown error Extended information: []",
		`{"error":{"code":"C","@Message.ExtendedInfo":{"MessageId":"I","Message":"bad\ns3cret","Severity":"Warning"}}}`: "HTTP GET /a returned code 500. C: ****** Extended information: [******]",
	} {
		if got := NewError("GET", "/a", 500, []byte(body), "s3cret").Error(); got != want {
			t.Errorf("%s: %s", body, got)
		}
	}
}
