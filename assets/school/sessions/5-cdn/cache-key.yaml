minutes: 7
lights: [cdn, nginx]
title: { en: Which requests share a copy, ar: أي الطلبات تتشارك نسخة }
text:
  en: |
    A cache finds a copy by its **cache key**, which by default is the whole URL, including the query string after the `?`. A good key contains everything that changes the response, and nothing else.

    If the key contains too much, identical responses are stored separately. An advertising campaign that adds a unique `click` parameter to every link makes each visit a miss. In nginx, you choose the key with `proxy_cache_key`.

    ::picture keys

    The example caches the same page in two ways. The second key consists of the path and the parameter `page` alone.

    ::example tracking

    With the default key, three visitors cause three misses. With the shorter key, only the first one does.

    If the key contains too little, a visitor receives a response that was made for somebody else, for example in the wrong language. When a response depends on a request header, the origin must name that header in `Vary`. With `Vary: Accept-Language`, the cache keeps one copy for each value. Check how your CDN treats `Vary`: on Cloudflare you configure it in a cache rule. A language in the path, such as `/ar/`, works with every cache.

    A **cookie** is a value that the browser keeps for one visitor. A response with `Set-Cookie` looks personal, so by default nginx does not store it, whatever its lifetime.
  ar: |
    يجد الـ cache النسخة بواسطة **مفتاح الـ cache**، وهو افتراضيًا العنوان كله بما فيه المعاملات التي بعد `?`. والمفتاح الجيد يضم كل ما يغيّر الرد، ولا شيء غيره.

    إن ضم المفتاح أكثر من اللازم حُفظت الردود المتطابقة متفرقة. فالحملة الإعلانية التي تضيف إلى كل رابط قيمة فريدة للمعامل `click` تجعل كل زيارة miss. وفي nginx تختار المفتاح بالتوجيه `proxy_cache_key`.

    ::picture keys

    يحفظ المثال الصفحة نفسها بطريقتين، والمفتاح في الثانية هو المسار والمعامل `page` فقط.

    ::example tracking

    مع المفتاح الافتراضي كانت نتيجة الزوار الثلاثة miss، ومع المفتاح الأقصر كانت كذلك للأول وحده.

    وإن ضم المفتاح أقل من اللازم تلقى الزائر ردًا أُعدّ لغيره، بلغة أخرى مثلًا. فإذا اعتمد الرد على ترويسة في الطلب وجب أن يذكرها المصدر في `Vary`. ومع `Vary: Accept-Language` يحفظ الـ cache نسخة لكل قيمة. وتحقق كيف تتعامل شبكتك مع `Vary`، ففي Cloudflare تضبطه في قاعدة cache. أما وضع اللغة في المسار، مثل `/ar/`، فيعمل مع كل cache.

    الـ **cookie** قيمة يحفظها المتصفح لزائر واحد. والرد الذي فيه `Set-Cookie` يبدو شخصيًا، فلا يحفظه nginx افتراضيًا مهما كانت مدته.
mistake:
  en: Dropping the whole query string from the key. The hit rate rises, and every page of a list shows the same products.
  ar: إسقاط كل المعاملات من المفتاح. ترتفع نسبة hit rate، وتعرض كل صفحات القائمة المنتجات نفسها.
slides:
  - picture: keys
    say:
      en: A good **cache key** contains everything that changes the response, and nothing else.
      ar: يحوي **مفتاح الـ cache** الجيد كل ما يغيّر الرد، ولا شيء غيره.
  - example: tracking
    title: { en: 'Too much in the key, or too little', ar: زيادة في المفتاح أو نقص }
    say:
      en: Too much makes every visit a miss. Too little gives a visitor somebody else's response.
      ar: الزيادة تجعل كل زيارة miss. والنقص يعطي الزائر ردًّا أُعدّ لغيره.
notes:
  en: Ask which is worse, a key with too much or with too little. Too much costs speed, while too little sends wrong data. Then ask why an image might never be a hit. Often a session middleware sets a cookie on every response.
  ar: اسأل أيهما أسوأ، مفتاح فيه زيادة أم مفتاح فيه نقص. الزيادة تكلّف سرعة، والنقص يرسل بيانات خاطئة. ثم اسأل لماذا قد لا تُحفظ صورة أبدًا. غالبًا لأن كود الجلسات يضع cookie في كل رد.
pictures:
  keys:
    caption:
      en: Requests that differ only in a tracking parameter should share a key.
      ar: الطلبات التي لا تختلف إلا في معامل تتبّع ينبغي أن تتشارك مفتاحًا.
    boxes:
      rows:
        - { a: page=1&click=a, b: page=1&click=b, c: page=2&click=c }
        - { d: { say: page=1, tone: good }, e: { say: page=2, tone: good } }
      arrows: [{ from: a, to: d }, { from: b, to: d }, { from: c, to: e }]
examples:
  tracking:
    nginx: |
      proxy_cache_path cache keys_zone=edge:1m;
      server {
        listen {{listen}};
        proxy_cache edge;
        proxy_cache_valid 200 10m;
        add_header X-Cache-Status $upstream_cache_status;
        location /default/ { proxy_pass http://{{app-1}}/; }
        location /shorter/ {
          proxy_pass http://{{app-1}}/;
          proxy_cache_key "$host$uri?page=$arg_page";
        }
      }
    then: |
      for key in default shorter; do
        for click in a b c; do
          url="http://{{listen}}/$key/index.html?page=1&click=$click"
          echo "$key key, click=$click  $(curl -sI "$url" | grep -i x-cache)"
        done
      done
    expect: ['default key, click=c .*MISS', 'shorter key, click=a .*MISS', 'shorter key, click=c .*HIT']
