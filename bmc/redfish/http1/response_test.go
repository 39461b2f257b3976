// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package http1

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
)

func TestFraming(t *testing.T) {
	const ok = "HTTP/1.1 200 OK\r\n"
	for text, want := range map[string]string{
		ok + "content-length: 2\r\n\r\n{}":                          "200 {} keep",
		ok + "Content-Length: 2\r\n\r\n{}HTTP":                      "200 {} close",
		ok + "Connection: TE, Close\r\nContent-Length: 2\r\n\r\n{}": "200 {} close",
		ok + "\r\n{}":                           "200 {} close",
		"HTTP/1.0 200\nContent-Length: 2\n\n{}": "200 {} close",
		"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204 No Content\r\n\r\n":                              "204  keep",
		ok + "Transfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\nA: b\r\n\r\n":                       "200 {} keep",
		ok + "Content-Length: 2\r\nContent-Length: 3\r\n\r\n{} ":                                    "wanted one Content-Length",
		ok + "Content-Length: -2\r\n\r\n":                                                           "wanted one Content-Length",
		ok + "Content-Length : 2\r\n\r\n{}":                                                         "200 {} close",
		ok + "Content-Length:\r\n 2\r\nServer: a\r\n\tb: c\r\n\r\n{}":                               "200 {} keep",
		ok + "Server: a\r\n Content-Length: 1\r\n\r\n{}":                                            "200 {} close",
		ok + "no colon\r\nContent-Length: 2\r\n\r\n{}":                                              "200 {} close",
		"\r\n" + ok + "Content-Length: 2\r\n\r\n{}":                                                 "200 {} keep",
		ok + "Transfer-Encoding: identity\r\nContent-Length: 2\r\n\r\n{}":                           "200 {} close",
		ok + "Transfer-Encoding: identity\r\n\r\n{}":                                                "200 {} close",
		ok + "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n": "200 {} close",
		ok + "Content-Length: 101\r\n\r\n":                                                          "at most 100 bytes",
		ok + "Transfer-Encoding: gzip\r\n\r\n":                                                      "wanted Transfer-Encoding chunked",
		strings.Repeat("HTTP/1.1 100 Continue\r\n\r\n", 2000):                                       "bytes of headers",
		"SSH-2.0-dropbear\r\n":                                                                      "status line",
	} {
		var r Reader
		err := r.Read(strings.NewReader(text), 100)
		got := fmt.Sprintf("%d %s %s", r.Status, r.Body, map[bool]string{true: "close", false: "keep"}[r.Close])
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%.80q: %s, wanted %s", text, got, want)
		}
	}
}

func TestOddlyWrittenHeadersAreFound(t *testing.T) {
	var r Reader
	err := r.Read(strings.NewReader("HTTP/1.1 201 Created\r\nX-Auth-Token : t\r\nLocation:\r\n\t/s/1\r\n\r\n"), 100)
	if got := r.Header("X-Auth-Token") + " " + r.Header("Location"); err != nil || got != "t /s/1" {
		t.Errorf("%q, %v", got, err)
	}
}

func TestABrokenBodyKeepsItsStatusAndNothingOfTheLastResponse(t *testing.T) {
	var r Reader
	if err := r.Read(strings.NewReader("HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nsecret"), 100); err != nil {
		t.Fatal(err)
	}
	err := r.Read(strings.NewReader("HTTP/1.1 401 No\r\nContent-Length: 6\r\n\r\n{"), 100)
	if err == nil || !r.Headed || r.Status != http.StatusUnauthorized || string(r.Body) != "{" {
		t.Errorf("%v: %v %d %q", err, r.Headed, r.Status, r.Body)
	}
	if err := r.Read(strings.NewReader("HTTP/1.1 401 No\r\nContent-"), 100); err == nil || r.Headed {
		t.Errorf("half a head passes for a whole one: %v", err)
	}
}

// A response reads the same however it is split, no prefix passes for a whole one, and damage never makes us disagree with net/http.
func TestRandomResponses(t *testing.T) {
	chance := rand.New(rand.NewPCG(1, 2))
	var r Reader
	for range 2000 {
		body := bytes.Repeat([]byte("0\r\n\r\nx"), 60)[:1+chance.IntN(300)]
		wire := fmt.Appendf(nil, "HTTP/1.1 200 OK\r\nETag: e\r\nContent-Length: %d\r\n\r\n%s", len(body), body)
		if chance.IntN(2) == 0 {
			wire = []byte("HTTP/1.1 200 OK\r\netag:e \r\nTransfer-Encoding: chunked\r\n\r\n")
			for chunk := range slices.Chunk(body, 1+chance.IntN(90)) {
				wire = fmt.Appendf(wire, "%x\r\n%s\r\n", len(chunk), chunk)
			}
			wire = append(wire, "0\r\n\r\n"...)
		}
		if err := r.Read(iotest.OneByteReader(bytes.NewReader(wire)), 300); err != nil || !bytes.Equal(r.Body, body) || r.Close || r.Header("ETag") != "e" {
			t.Fatalf("%q: %v, %q", wire, err, r.Body)
		}
		if cut := wire[:chance.IntN(len(wire))]; r.Read(bytes.NewReader(cut), 300) == nil {
			t.Fatalf("%q passed for a whole response", cut)
		}
		wire[chance.IntN(len(wire))] = byte(chance.IntN(128))
		agreesWithNetHTTP(t, wire)
	}
}

func agreesWithNetHTTP(t *testing.T, wire []byte) {
	var r Reader
	if r.Read(bytes.NewReader(wire), 1000) != nil || r.gzipped || r.odd {
		return
	}
	theirs, err := http.ReadResponse(bufio.NewReader(bytes.NewReader(wire)), nil)
	if err != nil || theirs.StatusCode < 200 || !theirs.ProtoAtLeast(1, 1) {
		return
	}
	defer theirs.Body.Close()
	if body, err := io.ReadAll(theirs.Body); err == nil && (theirs.StatusCode != r.Status || !bytes.Equal(body, r.Body)) {
		t.Fatalf("%q: we read %d %q, net/http %d %q", wire, r.Status, r.Body, theirs.StatusCode, body)
	}
}

func FuzzResponse(f *testing.F) {
	f.Add([]byte("HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n{}"))
	f.Add([]byte("HTTP/1.1 404 No\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n"))
	f.Fuzz(agreesWithNetHTTP)
}

// The power sync reads one for each machine.
func TestAnOrdinaryResponseAllocatesNothing(t *testing.T) {
	var r Reader
	var from strings.Reader
	n := testing.AllocsPerRun(10, func() {
		from.Reset("HTTP/1.1 200 OK\r\nConnection: keep-alive\r\nETag: e\r\nContent-Length: 2\r\n\r\n{}")
		if err := r.Read(&from, 100); err != nil {
			t.Fatal(err)
		}
	})
	if n != 0 {
		t.Errorf("%v allocations", n)
	}
}
