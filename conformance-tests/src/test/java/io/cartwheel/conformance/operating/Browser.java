package io.cartwheel.conformance.operating;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cartwheel.conformance.kit.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;

/** A headless Chromium. Elements are named by CSS selectors, and waited for. */
final class Browser implements AutoCloseable {
  private static final int WAIT_MILLIS = 60_000;
  private static final Path SCREENSHOTS = Path.of("target", "screenshots");

  private final ChromeDriver driver;

  /**
   * @param arguments further ones for Chromium
   */
  Browser(String... arguments) {
    ChromeOptions options =
        new ChromeOptions()
            .setBinary(onPath("chromium"))
            .addArguments(
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync")
            .addArguments(arguments);
    if (System.getProperty("user.name").equals("root")) {
      // Chromium does not start as root otherwise.
      options.addArguments("--no-sandbox");
    }
    LoggingPreferences logs = new LoggingPreferences();
    logs.enable(LogType.BROWSER, Level.SEVERE);
    options.setCapability(ChromeOptions.LOGGING_PREFS, logs);
    // With the driver named, Selenium downloads nothing.
    ChromeDriverService service =
        new ChromeDriverService.Builder().usingDriverExecutable(onPath("chromedriver")).build();
    driver = new ChromeDriver(service, options);
  }

  private static File onPath(String program) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(directory -> new File(directory, program))
        .filter(File::canExecute)
        .findFirst()
        .orElseThrow(
            () -> new AssertionError(program + " is missing; deploy/bin/test installs it"));
  }

  /** Loads the page anew, even if only the part after # differs. */
  void open(String url) {
    driver.get("about:blank");
    driver.get(url);
  }

  /** Opens a page in a tab that has no login yet, and signs in. */
  void openAs(String user, String password, String url) {
    open(url);
    signIn(user, password);
    awaitText("#account", "Signed in as " + user);
    assertOnlyLoginsWereRefused();
  }

  /** Fills in the form, and sends it. */
  void signIn(String user, String password) {
    type("#sign-in [name=user]", user);
    type("#sign-in [name=password]", password + Keys.ENTER);
  }

  /** Like {@link #errors}, it covers the time since the last call. */
  void assertOnlyLoginsWereRefused() {
    assertEquals(
        List.of(),
        errors().stream().filter(error -> !error.matches(".*/api/session .* 40[13] .*")).toList());
  }

  /** Replaces the text of a field. */
  void type(String selector, String text) {
    find(selector).clear();
    find(selector).sendKeys(text);
  }

  void reload() {
    driver.navigate().refresh();
  }

  void back() {
    driver.navigate().back();
  }

  void emulate(int width, int height, String colourScheme) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", colourScheme))));
  }

  WebElement find(String selector) {
    Await.quietly(selector, WAIT_MILLIS, () -> count(selector) > 0);
    return driver.findElement(By.cssSelector(selector));
  }

  int count(String selector) {
    return driver.findElements(By.cssSelector(selector)).size();
  }

  List<String> texts(String selector) {
    return driver.findElements(By.cssSelector(selector)).stream().map(WebElement::getText).toList();
  }

  /** Waits until some element that the selector names shows the text. */
  void awaitText(String selector, String text) {
    Await.quietly(
        "'" + text + "' in " + selector,
        WAIT_MILLIS,
        () -> texts(selector).stream().anyMatch(shown -> shown.contains(text)));
  }

  /** Waits until the elements that the selector names show exactly these texts, in any order. */
  void awaitTexts(String selector, String... texts) {
    List<String> expected = Stream.of(texts).sorted().toList();
    Await.quietly(
        expected + " in " + selector,
        WAIT_MILLIS,
        () -> texts(selector).stream().sorted().toList().equals(expected));
  }

  /** Presses keys wherever the focus is. */
  void press(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  Object run(String script, Object... arguments) {
    return driver.executeScript(script, arguments);
  }

  /** Since the last call: exceptions, failed requests, and violations of the security policy. */
  List<String> errors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
        .map(LogEntry::getMessage)
        .toList();
  }

  /** For people to look at. */
  void screenshot(String name) throws IOException {
    Files.createDirectories(SCREENSHOTS);
    Files.write(SCREENSHOTS.resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
  }

  @Override
  public void close() {
    driver.quit();
  }
}
