package jobs

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/service/s3"
)

// control calls Strata's HTTP API for tests, and returns the response's body.
func control(t *testing.T, method, path, body string) []byte {
	t.Helper()
	url := os.Getenv("STRATA_CONTROL_URL")
	if url == "" {
		t.Fatal("run: strata exec --buckets jobs -- go test")
	}
	request, err := http.NewRequestWithContext(t.Context(), method, url+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode >= 300 {
		t.Fatalf("%s %s: %s %s (%v)", method, path, response.Status, text, err)
	}
	return text
}

// setUp resets the server, and returns a client as production code would make it.
func setUp(t *testing.T) *s3.Client {
	t.Helper()
	control(t, "POST", "/reset", "")
	settings, err := config.LoadDefaultConfig(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return s3.NewFromConfig(settings)
}

func expectClaim(t *testing.T, client *s3.Client, worker string, want bool) {
	t.Helper()
	if got, err := Claim(t.Context(), client, "job-1", worker); err != nil || got != want {
		t.Fatalf("Claim by %s = %v, %v; want %v", worker, got, err, want)
	}
}

func TestFirstWorkerGetsTheJob(t *testing.T) {
	client := setUp(t)
	expectClaim(t, client, "ann", true)
	expectClaim(t, client, "bob", false)
}

func TestClaimSurvivesALostResponse(t *testing.T) {
	client := setUp(t)
	control(t, "POST", "/faults", `{"effect": "lost-answer", "operation": "PutObject", "times": 1}`)

	expectClaim(t, client, "bob", true)

	var rules struct{ Faults []struct{ Hits int } }
	if err := json.Unmarshal(control(t, "GET", "/faults", ""), &rules); err != nil {
		t.Fatal(err)
	}
	if hits := rules.Faults[0].Hits; hits != 1 {
		t.Errorf("the rule hit %d requests; want 1", hits)
	}
}
