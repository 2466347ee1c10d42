package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import org.json.JSONObject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.s3.S3Client;

class JobsTest {
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  @AutoClose private S3Client s3;
  private Jobs jobs;

  /** Calls Strata's HTTP API for tests. */
  private static JSONObject control(String method, String path, String body) throws Exception {
    String url = System.getenv("STRATA_CONTROL_URL");
    assertNotNull(url, "run: strata exec --buckets jobs -- mvn test");
    var request = HttpRequest.newBuilder(URI.create(url + path)).method(method, BodyPublishers.ofString(body));
    var response = HTTP.send(request.build(), BodyHandlers.ofString());
    assertTrue(response.statusCode() < 300, response.body());
    return new JSONObject(response.body());
  }

  @BeforeEach
  void setUp() throws Exception {
    control("POST", "/reset", "");
    s3 = S3Client.create();
    jobs = new Jobs(s3);
  }

  @Test
  void firstWorkerGetsTheJob() {
    assertTrue(jobs.claim("job-1", "ann"));
    assertFalse(jobs.claim("job-1", "bob"));
  }

  @Test
  void claimSurvivesALostResponse() throws Exception {
    JSONObject rule = control("POST", "/faults", """
        {"effect": "lost-answer", "operation": "PutObject", "times": 1}""");

    assertTrue(jobs.claim("job-1", "bob"));

    assertEquals(1, control("GET", "/faults/" + rule.get("id"), "").getInt("hits"));
  }
}
