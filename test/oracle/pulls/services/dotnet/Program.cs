// A stock API with ASP.NET Core. RELEASE chooses what a pull request changed: see ../README.md.
using System.Xml.Serialization;
using Microsoft.Extensions.Caching.Memory;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddMemoryCache();
var release = builder.Configuration["RELEASE"];
if (release == "root-transient")
{
    builder.Services.AddTransient<VisitLog>();
}
var app = builder.Build();

TimeSpan? lifetime = release?.Split('-') is ["ttl", var seconds]
    ? TimeSpan.FromSeconds(int.Parse(seconds))
    : null;
long customers = 0;

app.MapGet("/healthz", () => "ok");
app.MapGet("/products", OffersForNewCustomer);
app.MapGet("/products/{id}", OffersForNewCustomer);
app.Run($"http://{app.Configuration["ADDRESS"] ?? "0.0.0.0"}:{app.Configuration["PORT"]}");

// Returns the offers for a customer who has not been here before, and caches them if the release has a cache.
async Task<Offer[]> OffersForNewCustomer(IMemoryCache cache)
{
    var customer = Guid.NewGuid();
    var offers = await Rank(customer);
    if (release == "root-transient")
    {
        // The root provider keeps each disposable service that it creates until the application stops.
        using var log = app.Services.GetRequiredService<VisitLog>();
        log.Note($"customer {customer} saw {offers[0].Title} first");
    }
    if (release == "xml-serializer" && Interlocked.Increment(ref customers) % 10 == 0)
    {
        SendToPartner(offers[0]);
    }
    return lifetime is { } time ? cache.Set($"offers:{customer}", offers, time) : offers;
}

// Returns the 15 best of 200 offers for a customer.
static async Task<Offer[]> Rank(Guid customer)
{
    await Task.Delay(5); // This stands for a query.
    var random = new Random(customer.GetHashCode());
    var all = Enumerable.Range(0, 200)
        .Select(i => new Offer($"A-{i:D5}", $"Article {i} of the week", random.Next(100, 9000), random.NextDouble()));
    return [.. all.OrderByDescending(offer => offer.Score).Take(15)];
}

// Writes an offer as XML. With this constructor, each serializer generates an assembly that is never unloaded.
static void SendToPartner(Offer offer)
{
    var serializer = new XmlSerializer(typeof(PartnerOffer), new XmlRootAttribute("offer"));
    serializer.Serialize(Stream.Null, new PartnerOffer { Sku = offer.Sku, Cents = offer.Cents });
}

record Offer(string Sku, string Title, int Cents, double Score);

// XmlSerializer needs a public class with a constructor that has no parameters.
public sealed class PartnerOffer
{
    public string Sku { get; set; } = "";
    public int Cents { get; set; }
}

// Holds the note of one visit, and writes it when it is disposed of.
sealed class VisitLog(ILogger<VisitLog> logger) : IDisposable
{
    string note = "";

    public void Note(string text) => note = text;

    public void Dispose() => logger.LogDebug("{Note}", note);
}
