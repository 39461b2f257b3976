// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"compress/gzip"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"ferrite/node"
)

// qcow2Head is the header of a sound qcow2 image of 1 MiB, with some bytes changed.
func qcow2Head(changes map[int]byte) string {
	head := make([]byte, 512)
	copy(head, "QFI\xfb")
	head[7], head[23], head[29], head[39], head[45] = 3, 16, 16, 1, 3 // version, cluster bits, size, entries and place of the L1 table
	for at, b := range changes {
		head[at] = b
	}
	return string(head)
}

func TestWhatIsReadAtAnImagesSource(t *testing.T) {
	sum := strings.Repeat("ab", 32)
	files := map[string]string{
		"/disk.img": "a disk", "/cloud.raw": qcow2Head(nil), "/disk.gz": "\x1f\x8b", "/login": "<html>",
		"/backed": qcow2Head(map[int]byte{15: 1}), "/extended": qcow2Head(map[int]byte{79: 16}), "/zstd": qcow2Head(map[int]byte{79: 8}), "/empty": "",
		"/OPENSSL": "SHA2-256(disk.img)= " + sum,
		"/SUMS":    "\ufeff" + strings.Repeat("0", 64) + "  old/disk.img\r\n" + strings.ToUpper(sum) + " *./disk.img\r\n", "/ODD": "SHA3-256 (disk.img) = " + sum,
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		text, there := files[r.URL.Path]
		switch {
		case !there:
			w.WriteHeader(http.StatusForbidden)
		case r.URL.RawQuery == "packed":
			w.Header().Set("Content-Encoding", "gzip")
			z := gzip.NewWriter(w)
			defer z.Close()
			fmt.Fprint(z, text)
		default:
			fmt.Fprint(w, text)
		}
	}))
	defer server.Close()
	for name, c := range map[string]struct{ image, format, algo, sums, want, refusal string }{
		"raw":                                {image: "/disk.img", want: "raw  "},
		"packed in transit":                  {image: "/disk.img?packed", want: "raw  "},
		"the name lies":                      {image: "/cloud.raw", want: "qcow2  "},
		"an archive declared raw":            {image: "/disk.gz", format: "raw", refusal: "packed by gzip"},
		"qcow2 declared raw":                 {image: "/cloud.raw", format: "raw", refusal: `it is a qcow2 image, but image_disk_format is "raw"`},
		"raw declared qcow2":                 {image: "/disk.img", format: "qcow2", refusal: "it is a raw image"},
		"declared unknown":                   {image: "/disk.img", format: "unknown", want: "raw  "},
		"declared and unreadable":            {image: "/secret", format: "raw", want: "raw  "},
		"a backing file":                     {image: "/backed", format: "qcow2", refusal: "it has a backing file"},
		"extended L2 tables":                 {image: "/extended", refusal: "set image_download_source to local"},
		"zstd clusters":                      {image: "/zstd", want: "qcow2  "},
		"an empty file":                      {image: "/empty", refusal: "it is empty"},
		"sums from OpenSSL":                  {image: "/disk.img", sums: "/OPENSSL", want: "raw sha256 " + sum},
		"only machines may read":             {image: "/secret", sums: "/secret.sum", want: "  "},
		"sums from Windows":                  {image: "/disk.img", sums: "/SUMS", want: "raw sha256 " + sum},
		"a sum that the agent would misread": {image: "/disk.img", sums: "/ODD", refusal: `no sum of "disk.img"`},
		"another algorithm":                  {image: "/disk.img", algo: "blake2s", sums: "/SUMS", want: "raw blake2s "},
		"an archive":                         {image: "/disk.gz?sig=SECRET", refusal: "/disk.gz?******"},
		"a web page":                         {image: "/login", refusal: "it is a web page"},
		"sums of other files":                {image: "/cloud.raw", sums: "/SUMS", refusal: `no sum of "cloud.raw"`},
	} {
		t.Run(name, func(t *testing.T) {
			info := map[string]any{"image_source": server.URL + c.image, "image_disk_format": c.format}
			if c.sums != "" {
				info["image_checksum"] = server.URL + c.sums
			}
			if c.algo != "" {
				info["image_os_hash_algo"], info["image_os_hash_value"] = c.algo, server.URL+c.sums
			}
			n, err := new(sources).examined(t.Context(), &node.Node{InstanceInfo: info}, nil)
			if c.refusal != "" {
				require.ErrorContains(t, err, c.refusal)
				return
			}
			require.NoError(t, err)
			got := n.InstanceInfo
			value := strings.TrimPrefix(str(got, "image_os_hash_value"), server.URL+c.sums)
			require.Equal(t, c.want, str(got, "image_disk_format")+" "+str(got, "image_os_hash_algo")+" "+value)
			require.Equal(t, c.format, info["image_disk_format"], "the record is not changed")
		})
	}
}

func TestNodesShareALookAtTheirImage(t *testing.T) {
	var asked atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { asked.Add(1); fmt.Fprint(w, "a disk") }))
	defer server.Close()
	var s sources
	var all sync.WaitGroup
	for range 100 {
		all.Go(func() {
			_, err := s.examined(t.Context(), &node.Node{InstanceInfo: map[string]any{"image_source": server.URL}}, nil)
			assert.NoError(t, err)
		})
	}
	all.Wait()
	require.Less(t, asked.Load(), int32(10))
}
