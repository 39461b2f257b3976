// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package conductor

import (
	"strings"
	"testing"

	"ferrite/internal/slow"
)

// The node's owner and another conductor refuse an oversized record with the same text, and both accept one that fits.
func TestLargeRecordsMeetTheSameLimitEverywhere(t *testing.T) {
	slow.Test(t, "it waits for real conductors")
	cs := several(t, 2, nil)
	agree(t, cs...)
	if code, text := ask(t, cs[0], "POST", "/v1/nodes", `{"name":"n","driver":"fake-hardware"}`); code != 201 {
		t.Fatalf("%d %s", code, text)
	}
	set := func(c *Conductor, size int) (int, string) {
		return ask(t, c, "PATCH", "/v1/nodes/n", `[{"op":"add","path":"/instance_info/configdrive","value":"`+strings.Repeat("x", size)+`"}]`)
	}
	var refusals []string
	for _, c := range cs {
		if code, text := set(c, 350<<10); code != 200 {
			t.Errorf("350 KB: %d %.300s", code, text)
		}
		code, text := set(c, 600<<10)
		if code != 400 || !strings.Contains(text, "instance_info/configdrive") || !strings.Contains(text, "URL") {
			t.Errorf("600 KB: %d %.300s", code, text)
		}
		refusals = append(refusals, text)
	}
	if refusals[0] != refusals[1] {
		t.Errorf("%s\n%s", refusals[0], refusals[1])
	}
}
