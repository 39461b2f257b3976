// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package install

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path"
	"strings"
	"time"

	"ferrite/deploy/image"
	"ferrite/internal/cli/cmdutil"
	"ferrite/internal/cli/ui"
	"ferrite/internal/imageserver/registry"
)

// Image is what nodes are installed from, as instance_info names it.
type Image struct {
	url, algo, sum string
	format         string // "raw" or "qcow2"; "" = the conductors find it
}

// sumsMost is how much of a file of sums is read.
const sumsMost = 4 << 20

// sumFiles are the names under which distributions publish sums beside an image.
var sumFiles = []string{"IMAGE.sha256", "SHA256SUMS", "SHA512SUMS", "IMAGE.SHA256SUM", "IMAGE.CHECKSUM", "CHECKSUM", "IMAGE.sha256sum", "IMAGE.sha512", "IMAGE.DIGESTS"}

// imageAnswers is how long a server may take to begin an answer.
const imageAnswers = 20 * time.Second

// Describe leaves a file:// or oci:// image to the conductors, which have the file and find its format and sum.
func Describe(ctx context.Context, log io.Writer, source, checksum string) (Image, error) {
	if registry.Names(source) {
		if _, err := registry.Repository(source); err != nil {
			return Image{}, cmdutil.Usagef("--image: %w", err)
		}
		return Image{url: source, algo: image.Algorithm(checksum), sum: checksum}, nil
	}
	if !strings.HasPrefix(source, "file:///") {
		return FindImage(ctx, log, source, checksum)
	}
	if err := (image.Source{URL: source, Checksum: checksum}).Validate(); err != nil {
		return Image{}, cmdutil.Usage(err)
	}
	return Image{url: source, algo: image.Algorithm(checksum), sum: checksum}, nil
}

// FindImage determines an image's format and checksum. If no checksum is given, it reads or computes one. It reports its progress to log.
func FindImage(ctx context.Context, log io.Writer, source, checksum string) (Image, error) {
	i := Image{url: source, format: "raw"}
	u, err := url.Parse(source)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Host == "" {
		return i, cmdutil.Usagef("--image is %q: wanted an http or https URL, oci://REGISTRY/NAME:TAG, or file:///PATH of a file on the conductors", cmdutil.WithoutPassword(source))
	}
	t := http.DefaultTransport.(*http.Transport).Clone() //nolint:forcetypeassert // nobody has exchanged it
	t.ResponseHeaderTimeout = imageAnswers
	web := &http.Client{Transport: t}
	defer web.CloseIdleConnections()
	given := checksum != ""
	switch algo := algoOf(checksum); {
	case !given:
	case algo != "":
		i.algo, i.sum = algo, strings.ToLower(checksum)
	case strings.HasPrefix(checksum, "http://"), strings.HasPrefix(checksum, "https://"):
		if err := i.readSum(ctx, web, checksum); err != nil {
			return i, fmt.Errorf("--checksum: %w", err)
		}
	default:
		return i, cmdutil.Usagef("--checksum is %q: wanted a SHA-256 or SHA-512 of 64 or 128 hexadecimal digits, or the URL of a file with sums", cmdutil.WithoutPassword(checksum))
	}
	head, err := firstOf(ctx, web, source, image.HeadSize)
	switch {
	case err != nil && i.sum == "":
		return i, fmt.Errorf("--image: %w: without it no checksum can be computed: name one by --checksum if the machines reach the image", err)
	case err != nil: // the nodes may still reach it
		fmt.Fprintf(log, "ferrite: the image cannot be looked at from here (%s); the machines will try\n", ui.Plain(err.Error()))
		if strings.HasSuffix(u.Path, ".qcow2") {
			i.format = "qcow2"
		}
	case image.Compression(head) != "":
		i.format = ""
	default:
		if i.format, err = image.Format(head); err != nil {
			return i, cmdutil.Usagef("--image %s: %w", cmdutil.WithoutPassword(source), err)
		}
	}
	if i.sum != "" {
		return i, nil
	}
	for _, beside := range sumFiles {
		beside = strings.Replace(beside, "IMAGE", path.Base(u.Path), 1)
		at := u.ResolveReference(&url.URL{Path: "./" + beside}).String()
		if i.readSum(ctx, web, at) == nil {
			fmt.Fprintf(log, "ferrite: %s of the image by %s: %s\n", i.algo, cmdutil.WithoutPassword(at), i.sum)
			return i, nil
		}
	}
	fmt.Fprintln(log, "ferrite: no checksum is given: the image is read once to compute it, which does not show that it is the published one")
	return i, i.compute(ctx, web, log)
}

// compute reads all of the image.
func (i *Image) compute(ctx context.Context, web *http.Client, log io.Writer) error {
	res, err := openWeb(ctx, web, i.url, 0)
	if err != nil {
		return fmt.Errorf("--image: %w", err)
	}
	defer res.Body.Close()
	h := sha256.New()
	n, err := io.Copy(h, res.Body)
	if err != nil {
		return fmt.Errorf("--image %s: after %d bytes: %w", cmdutil.WithoutPassword(i.url), n, err)
	}
	i.algo, i.sum = "sha256", hex.EncodeToString(h.Sum(nil))
	fmt.Fprintf(log, "ferrite: %d bytes; next time: --checksum %s\n", n, i.sum)
	return nil
}

// readSum takes the image's sum out of a file that tools like sha256sum have written.
func (i *Image) readSum(ctx context.Context, web *http.Client, at string) error {
	text, err := firstOf(ctx, web, at, sumsMost)
	if err != nil {
		return err
	}
	u, _ := url.Parse(i.url) // it was parsed before
	name := path.Base(u.Path)
	sum := image.FindChecksum(text, name)
	if algoOf(sum) == "" {
		return fmt.Errorf("%s has no SHA-256 or SHA-512 of %s", cmdutil.WithoutPassword(at), name)
	}
	i.algo, i.sum = algoOf(sum), sum
	return nil
}

// algoOf infers a checksum's algorithm from its length; "" = not one that agents accept by default.
func algoOf(sum string) string {
	if algo := image.Algorithm(sum); algo != "md5" {
		return algo
	}
	return ""
}

// firstOf reads at most the given number of bytes from the start of a file.
func firstOf(ctx context.Context, web *http.Client, from string, most int64) ([]byte, error) {
	res, err := openWeb(ctx, web, from, most)
	if err != nil {
		return nil, err
	}
	defer res.Body.Close()
	return io.ReadAll(io.LimitReader(res.Body, most))
}

// openWeb requests a file; most 0 = the whole file.
func openWeb(ctx context.Context, web *http.Client, from string, most int64) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, from, nil)
	if err != nil {
		return nil, err
	}
	if most > 0 {
		req.Header.Set("Range", fmt.Sprintf("bytes=0-%d", most-1))
	}
	res, err := web.Do(req)
	if err != nil {
		return nil, err
	}
	if res.StatusCode != http.StatusOK && res.StatusCode != http.StatusPartialContent {
		_ = res.Body.Close()
		return nil, fmt.Errorf("%s answers %s", cmdutil.WithoutPassword(from), res.Status)
	}
	return res, nil
}
