import com.stripe.Stripe;
import com.stripe.StripeClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import org.apache.http.client.methods.HttpPost;
import org.apache.http.impl.client.HttpClients;

/** Each client calls NAME.DOMAIN, and prints its name with "served" or with its error. The argument is DOMAIN. */
public class Clients {
  interface Client {
    int statusOf(String url) throws Exception;
  }

  static int standard(String url) throws Exception {
    var request = HttpRequest.newBuilder(URI.create(url)).POST(HttpRequest.BodyPublishers.noBody()).build();
    return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  static int okhttp(String url) throws Exception {
    var request = new Request.Builder().url(url).post(RequestBody.create(new byte[0])).build();
    return new OkHttpClient().newCall(request).execute().code();
  }

  static int apache(String url) throws Exception {
    return HttpClients.createDefault().execute(new HttpPost(url)).getStatusLine().getStatusCode();
  }

  static int stripe(String url) throws Exception {
    Stripe.enableTelemetry = false;
    var client = StripeClient.builder().setApiKey("sk_test_matrix").setApiBase(url).setMaxNetworkRetries(0).build();
    return client.customers().create().getLastResponse().code();
  }

  public static void main(String[] words) {
    Map<String, Client> clients = Map.of(
        "httpclient", Clients::standard, "okhttp", Clients::okhttp, "apache4", Clients::apache, "stripe", Clients::stripe);
    clients.forEach((name, client) -> {
      try {
        int status = client.statusOf("https://" + name + "." + words[0]);
        System.out.println(name + " " + (status == 200 ? "served" : status));
      } catch (Exception error) {
        System.out.println(name + " " + error.toString().replace('\n', ' '));
      }
    });
    System.exit(0);
  }
}
