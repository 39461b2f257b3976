// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package web

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/rand"
	"embed"
	"path"
	"sync"
)

//go:embed dist
var dist embed.FS

// contentTypes is a table because package mime depends on the files of the host.
var contentTypes = map[string]string{
	".css":   "text/css; charset=utf-8",
	".js":    "text/javascript; charset=utf-8",
	".woff2": "font/woff2",
}

// asset is a file with a content hash in its name. Each form is made on first use and then shared by all responses.
type asset struct {
	contentType    string
	plain, gzipped func() []byte // gzipped is nil if the format is compressed already
}

var assets = sync.OnceValue(func() map[string]asset {
	all := map[string]asset{}
	entries, _ := dist.ReadDir("dist") // embedded: cannot fail
	for _, entry := range entries {
		ext := path.Ext(entry.Name())
		if contentTypes[ext] == "" {
			continue
		}
		a := asset{contentType: contentTypes[ext], plain: sync.OnceValue(func() []byte {
			b, _ := dist.ReadFile("dist/" + entry.Name())
			return b
		})}
		if ext != ".woff2" {
			a.gzipped = sync.OnceValue(func() []byte { return compress(a.plain()) })
		}
		all[entry.Name()] = a
	}
	return all
})

// File returns the response headers and body for a name below /ui/. Pages are named without ".html", and "" is the first page.
// The caller must not change the body.
func File(name string, acceptsGzip bool) (header map[string]string, body []byte, found bool) {
	a, ok := assets()[name]
	if !ok {
		return page(cmp.Or(name, "index"))
	}
	header = map[string]string{
		"Content-Type":           a.contentType,
		"Cache-Control":          "public, max-age=31536000, immutable",
		"Vary":                   "Accept-Encoding",
		"X-Content-Type-Options": "nosniff",
	}
	if acceptsGzip && a.gzipped != nil {
		header["Content-Encoding"] = "gzip"
		return header, a.gzipped(), true
	}
	return header, a.plain(), true
}

// page returns an HTML file with a fresh nonce, which the terminal library needs for its style elements.
func page(name string) (header map[string]string, body []byte, found bool) {
	html, err := dist.ReadFile("dist/" + name + ".html")
	if err != nil {
		return nil, nil, false
	}
	nonce := rand.Text()
	return map[string]string{
		"Content-Type":  "text/html; charset=utf-8",
		"Cache-Control": "no-store",
		"Content-Security-Policy": "default-src 'none'; script-src 'self'; style-src 'self' 'nonce-" + nonce + "'; font-src 'self'; " +
			"img-src 'self' data:; connect-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'",
		"Cross-Origin-Opener-Policy": "same-origin",
		"Referrer-Policy":            "no-referrer",
		"X-Content-Type-Options":     "nosniff",
	}, bytes.ReplaceAll(html, []byte("{{nonce}}"), []byte(nonce)), true
}

// compress runs here and not in the bundler, because gzip's output may change between Go versions.
func compress(b []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, _ = w.Write(b) // a buffer cannot fail
	_ = w.Close()
	return out.Bytes()
}
