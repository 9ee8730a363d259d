// A stock API with ASP.NET Core. RELEASE chooses what a pull request changed: see ../README.md.
using Microsoft.Extensions.Caching.Memory;

var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Services.AddMemoryCache();
var app = builder.Build();

TimeSpan? lifetime = app.Configuration["RELEASE"]?.Split('-') is ["ttl", var seconds]
    ? TimeSpan.FromSeconds(int.Parse(seconds))
    : null;

app.MapGet("/healthz", () => "ok");
app.MapGet("/products", OffersForNewCustomer);
app.MapGet("/products/{id}", OffersForNewCustomer);
app.Run($"http://{app.Configuration["ADDRESS"] ?? "0.0.0.0"}:{app.Configuration["PORT"]}");

// Returns the offers for a customer who has not been here before, and caches them if the release has a cache.
async Task<Offer[]> OffersForNewCustomer(IMemoryCache cache)
{
    var customer = Guid.NewGuid();
    var offers = await Rank(customer);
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

record Offer(string Sku, string Title, int Cents, double Score);
