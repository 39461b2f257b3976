// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/internal/host/launch"
)

func TestAChildIsListedIfItIsNamed(t *testing.T) {
	conductorWithNodes(t, 0)
	succeeds(t, "node enroll host,dpu --driver fake-hardware --yes")
	succeeds(t, "node set dpu parent_node=host")
	for _, flags := range []string{"", " --fields name,model", " --select d*", " --long -o json"} {
		assert.Contains(t, succeeds(t, "node list dpu"+flags), "dpu", flags)
	}
	assert.NotContains(t, succeeds(t, "node list"), "dpu")
}

func TestCommandsFetchOnlyWhatTheyNeed(t *testing.T) {
	_, address := threeNodes(t)
	target, err := url.Parse(address)
	require.NoError(t, err)
	conductor := httputil.NewSingleHostReverseProxy(target)
	var answers launch.Buffer
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Header.Del("Accept-Encoding")
		copied := httptest.NewRecorder()
		conductor.ServeHTTP(copied, r)
		answers.Write(copied.Body.Bytes())
		w.WriteHeader(copied.Code)
		w.Write(copied.Body.Bytes())
	}))
	t.Cleanup(proxy.Close)
	t.Setenv("FERRITE_API", proxy.URL)
	fetchedBy := func(command func()) string {
		before := len(answers.String())
		command()
		return answers.String()[before:]
	}

	one := fetchedBy(func() {
		assert.Regexp(t, `(?s)^1\n.*n2 +127.1.0.2\n.*1 of 2: a\+b`, transcript("node list n2 a+b --fields name,bmc"))
	})
	assert.NotRegexp(t, `"n[13]"|127.1.0.[13]`, one)

	update := fetchedBy(func() { assert.Equal(t, nothingChanged, updateWith(t, "name,extra.rack\nn1,r1\nn2,r2\nn3,r3\n", "")) })
	assert.Contains(t, update, `"rack":"r3"`)
	assert.NotRegexp(t, `"ports"|"boot_interface"`, update)

	assert.Contains(t, updateWith(t, "name,ip\nn3,192.0.2.3/24\n", "--dry-run"), `ip: (none) -> "192.0.2.3/24"`, "an address needs the node's port")
}

func TestAListKeepsNumbersAndAlignsWideCharacters(t *testing.T) {
	conductorWithNodes(t, 0)
	succeeds(t, "node enroll a,b --driver fake-hardware --yes")
	succeeds(t, "node set a description=機械 extra.n:=[12345678,12345678901234567890,0.5]")

	assert.Equal(t, "0\nName  Description  Maintenance\na     機械         False\nb     None         False\n", succeeds(t, "node list --fields name,description,maintenance"))
	assert.Contains(t, succeeds(t, "node list a -o ansible"), `{"n": [12345678, 12345678901234567890, 0.5]}`)
	assert.Contains(t, succeeds(t, "node list a -o csv --fields name,extra.n"), `[12345678,12345678901234567890,0.5]`)
}
