// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/bmc"
	"ferrite/bmc/redfish/resource"
)

const largeFile = 32 << 20 // more than the sockets' buffers hold

// blankFile is a file of any size. It calls onRead, if set, before each read.
type blankFile struct{ onRead func(offset int64) }

func (f blankFile) ReadAt(p []byte, offset int64) (int, error) {
	if f.onRead != nil {
		f.onRead(offset)
	}
	return len(p), nil
}

// endingPermit holds until it is ended.
type endingPermit struct{ ended atomic.Bool }

func (p *endingPermit) Live() bool { return true }

func (p *endingPermit) OK(context.Context) error {
	if p.ended.Load() {
		return bmc.ErrPermit
	}
	return nil
}

func upload(ctx context.Context, c *Client, file io.ReaderAt, size int64) (Response, error) {
	return c.Upload(ctx, Caller{}, &endingPermit{}, Upload{Path: systemPath, ContentType: "application/octet-stream", File: file, Size: size})
}

func takeAll(w http.ResponseWriter, r *http.Request) {
	if _, err := io.Copy(io.Discard, r.Body); err == nil {
		w.WriteHeader(http.StatusAccepted)
	}
}

func TestUploadSendsTheFileWithItsLength(t *testing.T) {
	b := newBMC(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		fmt.Fprintf(w, `{"Got":"%s %d %v %s"}`, r.Header.Get("Content-Type"), r.ContentLength, r.TransferEncoding, body)
	})
	c := start(t).Open(b.place(goodPassword))
	for _, size := range []int{1, lastPiece, lastPiece + 1, uploadPiece + lastPiece, 3*uploadPiece + 7} {
		file := strings.Repeat("abcdefg", size)[:size]
		r, err := c.Upload(t.Context(), Caller{}, &endingPermit{}, Upload{systemPath, "a/b", []byte("<"), []byte(">"), strings.NewReader(file), int64(size)})
		require.NoError(t, err)
		assert.Equal(t, fmt.Sprintf("a/b %d [] <%s>", size+2, file), r.Object.Text("Got"))
	}
}

func TestUploadKeepsNoImageInMemory(t *testing.T) {
	c := start(t).Open(newBMC(t, takeAll).place(goodPassword))
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := upload(t.Context(), c, blankFile{}, 2*largeFile)
	runtime.ReadMemStats(&after)
	require.NoError(t, err)
	assert.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(2<<20), "bytes allocated for 64 MB, the BMC's included")
}

func TestUploadOutcomes(t *testing.T) { // S12
	status := func(code int) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(code) }
	}
	after := func(n int64, then http.HandlerFunc) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) { io.CopyN(io.Discard, r.Body, n); then(w, r) }
	}
	hangUp := func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }
	for name, c := range map[string]struct {
		bmc          http.HandlerFunc
		status       int
		cut, unknown bool
	}{
		"too large":        {bmc: status(413), status: 413},
		"early failure":    {bmc: status(500), status: 500},
		"cut midway":       {bmc: after(1<<20, hangUp), cut: true},
		"busy at the end":  {bmc: after(largeFile, status(503)), status: 503},
		"late failure":     {bmc: after(largeFile, status(500)), status: 500, unknown: true},
		"answer lost":      {bmc: after(largeFile, hangUp), unknown: true},
		"early acceptance": {bmc: status(202), unknown: true},
	} {
		t.Run(name, func(t *testing.T) {
			b := newBMC(t, c.bmc)
			_, err := upload(t.Context(), start(t).Open(b.place(goodPassword)), blankFile{}, largeFile)
			require.Error(t, err)
			_, cut := errors.AsType[*CutError](err)
			assert.Equal(t, []any{c.status, c.cut, c.unknown, 1}, []any{resource.Status(err), cut, Describe(err).Unknown, b.seen().requests}, err)
		})
	}
}

func TestUploadReplacesAForgottenSession(t *testing.T) {
	b := newBMC(t, takeAll)
	c := start(t).Open(b.place(goodPassword))
	_, err := upload(t.Context(), c, blankFile{}, 1)
	require.NoError(t, err)
	b.forgetSessions()
	r, err := upload(t.Context(), c, blankFile{}, largeFile)
	require.NoError(t, err)
	assert.Equal(t, http.StatusAccepted, r.Status)
	assert.Equal(t, counts{logins: 2, requests: 2}, b.seen())
}

func TestUploadIsNotCompletedWithoutItsPermit(t *testing.T) { // S10
	read := make(chan error, 1)
	b := newBMC(t, func(_ http.ResponseWriter, r *http.Request) { _, err := io.Copy(io.Discard, r.Body); read <- err })
	p := &endingPermit{}
	c := start(t, func(c *Config) { c.UploadTimeout = time.Second }).Open(b.place(goodPassword))
	_, err := c.Upload(t.Context(), Caller{}, p, Upload{Path: systemPath, ContentType: "a/b", File: blankFile{func(int64) { p.ended.Store(true) }}, Size: 1000})
	require.ErrorContains(t, err, "has ended after 488 of 1000 bytes: redfish.upload_timeout (1s) is over")
	require.NotErrorIs(t, err, bmc.ErrPermit, "the operation would send it again")
	assert.ErrorIs(t, <-read, io.ErrUnexpectedEOF)
}

func TestUploadsLeaveASlotToReadings(t *testing.T) {
	arrived, proceed := make(chan struct{}, 2), make(chan struct{})
	b := newBMC(t, func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			arrived <- struct{}{}
			<-proceed
		}
		fmt.Fprint(w, "{}")
	})
	c := start(t).Open(b.place(goodPassword))
	first := make(chan error)
	go func() { _, err := upload(t.Context(), c, blankFile{}, 1); first <- err }()
	<-arrived
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	_, err := upload(ctx, c, blankFile{}, 1)
	require.ErrorContains(t, err, "another upload to this BMC has not ended")
	require.NoError(t, get(t, c, Caller{}))
	close(proceed)
	assert.NoError(t, <-first)
}
