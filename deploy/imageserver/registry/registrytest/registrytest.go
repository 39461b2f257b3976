// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package registrytest

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"time"
)

// Registry serves the same content in every repository.
type Registry struct {
	login string
	files sync.Map // by manifests/NAME or blobs/DIGEST
}

// New makes an empty registry that wants a login, given as USER:PASSWORD, by HTTP basic authentication.
func New(login string) *Registry { return &Registry{login: login} }

// Digest is the SHA-256 digest of some bytes.
func Digest(data []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(data)) }

// Put stores a file under manifests/NAME or blobs/DIGEST, whatever it holds.
func (r *Registry) Put(path string, data []byte) { r.files.Store(path, data) }

// Manifest stores a document with the given members under a tag, and returns its digest.
func (r *Registry) Manifest(tag, members string) string {
	text := []byte(`{"schemaVersion":2,` + members + `}`)
	r.Put("manifests/"+tag, text)
	r.Put("manifests/"+Digest(text), text)
	return Digest(text)
}

// Disk stores an artifact with one layer, and returns the digest of its manifest.
func (r *Registry) Disk(tag string, data []byte) string {
	r.Put("blobs/"+Digest(data), data)
	return r.Manifest(tag, fmt.Sprintf(`"config":{"mediaType":"application/vnd.oci.empty.v1+json"},"layers":[{"digest":%q,"size":%d}]`, Digest(data), len(data)))
}

// Container stores the manifest of a container with one layer, and returns its digest.
func (r *Registry) Container(tag string) string {
	return r.Manifest(tag, fmt.Sprintf(`"config":{"mediaType":"application/vnd.oci.image.config.v1+json"},"layers":[{"digest":%q,"size":1}]`, Digest(nil)))
}

// Entry describes a manifest for Index.
func Entry(digest, arch, disktype string) string {
	return fmt.Sprintf(`{"digest":%q,"platform":{"architecture":%q},"annotations":{"disktype":%q}}`, digest, arch, disktype)
}

// Index stores an index, and returns its digest.
func (r *Registry) Index(tag string, entries ...string) string {
	return r.Manifest(tag, `"manifests":[`+strings.Join(entries, ",")+`]`)
}

func (r *Registry) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	if user, password, _ := req.BasicAuth(); r.login != "" && user+":"+password != r.login {
		w.Header().Set("WWW-Authenticate", `Basic realm="test"`)
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	parts := strings.Split(req.URL.Path, "/")
	found, _ := r.files.Load(strings.Join(parts[max(len(parts)-2, 0):], "/"))
	data, ok := found.([]byte)
	if !ok {
		http.NotFound(w, req)
		return
	}
	http.ServeContent(w, req, "", time.Time{}, bytes.NewReader(data))
}
