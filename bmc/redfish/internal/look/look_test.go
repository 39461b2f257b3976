// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package look

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc/redfish/resource"
)

var errBusy = errors.New("busy")

// over returns a reader of a BMC that offers $expand and answers with get, and the paths that it was asked for.
func over(t *testing.T, scouts *Scouts, get func(path string) (object, error)) (resource.Reader, *[]string) {
	var asked []string
	read := func(path string, _ *int) (object, error) {
		if path == "/" {
			return resource.Parse([]byte(`{"ProtocolFeaturesSupported":{"ExpandQuery":{"NoLinks":true}}}`))
		}
		asked = append(asked, path)
		return get(path)
	}
	return New(1<<20).Reader(Source{
		Context: t.Context(), Root: "/", Get: read, AllPages: read,
		IsFinal: func(err error) bool { return !errors.Is(err, errBusy) }, Repeat: func(try func() error) error { return try() },
	}, scouts), &asked
}

func TestEachReaderGetsItsOwnCopy(t *testing.T) {
	r, asked := over(t, nil, func(string) (object, error) { return resource.Parse([]byte(`{"Fans":[{"Name":"a"}]}`)) })
	for range 2 {
		o, err := r.Get("/thermal")
		require.NoError(t, err)
		assert.Equal(t, "a", o.Objects("Fans")[0].Text("Name"))
		o.Objects("Fans")[0]["Name"] = "b"
	}
	assert.Len(t, *asked, 1)
}

func TestABMCInTroubleIsNotReadAhead(t *testing.T) {
	var scouts Scouts
	r, asked := over(t, &scouts, func(string) (object, error) { return nil, errBusy })
	for range 2 {
		_, err := r.Get("/a")
		require.ErrorIs(t, err, errBusy)
		r.Ahead("/b")
		scouts.running.Wait()
	}
	assert.Equal(t, []string{"/a", "/a"}, *asked)
}

func TestAnExpansionThatFailsIsNotTriedAgain(t *testing.T) {
	r, asked := over(t, nil, func(path string) (object, error) {
		if isExpanded(path) {
			return nil, errors.New("unknown query")
		}
		return resource.Parse([]byte(`{"Members":[{"@odata.id":"/member"}]}`))
	})
	for _, path := range []string{"/a", "/b"} {
		members, err := r.Members(path)
		require.NoError(t, err)
		assert.Len(t, members, 1)
	}
	assert.Equal(t, []string{"/a" + expandQuery, "/a", "/member", "/b"}, *asked)
}
