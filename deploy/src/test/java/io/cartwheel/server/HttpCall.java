package io.cartwheel.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Arrays;

/** One HTTP request to a node on this machine, and its response. */
record HttpCall(int status, String head, String body) {
  static HttpCall get(int port, String path, String... headers) throws IOException {
    return send(port, "GET " + path, "", headers);
  }

  static HttpCall post(int port, String path, String json, String... headers) throws IOException {
    String[] all = Arrays.copyOf(headers, headers.length + 1);
    all[headers.length] = "Content-Type: application/json";
    return send(port, "POST " + path, json, all);
  }

  private static HttpCall send(int port, String target, String body, String... headers)
      throws IOException {
    StringBuilder request = new StringBuilder(target + " HTTP/1.1\r\n");
    for (String header : headers) {
      request.append(header).append("\r\n");
    }
    request.append(request.indexOf("Host:") < 0 ? "Host: localhost\r\n" : "");
    request.append("Connection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(request.toString().getBytes(UTF_8));
      String[] parts =
          new String(socket.getInputStream().readAllBytes(), UTF_8).split("\r\n\r\n", 2);
      return new HttpCall(Integer.parseInt(parts[0].substring(9, 12)), parts[0], parts[1]);
    }
  }

  JsonObject json() {
    if (status != 200) {
      throw new AssertionError(status + " " + body);
    }
    return JsonParser.parseString(body).getAsJsonObject();
  }
}
